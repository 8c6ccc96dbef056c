using System.Collections.Concurrent;
using System.Text.Json;
using Hhs.Actors.Collections;
using Hhs.Hosting.Tests.Feed;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.Hosting.Tests.Login;

/// <summary>A server whose check runs once for each write and records its calls, and Ann's device.</summary>
public abstract class OncePerWriteFixture : IAsyncLifetime
{
    protected const string Name = "rows/a";

    public sealed record Row(string? Note = null, string? Status = null, [Counter] int Count = 0, [Version] string? Version = null);

    private protected TeamServer Server { get; private set; } = null!;

    private protected UserDevice Ann { get; private set; } = null!;

    protected IReplicatedMap<Row> OnDevice { get; private set; } = null!;

    protected IReplicatedMaps<Row> Family => Server.Services.GetRequiredService<IReplicatedMaps<Row>>();

    protected IReplicatedMap<Row> OnServer => Family["a"];

    protected ConcurrentQueue<Change<Row>> Calls { get; } = [];

    /// <summary>The check. By default, it refuses a write of the text "bad", and one whose seen value is unknown.</summary>
    protected Func<Change<Row>, Task<string?>> Check { get; set; } = change =>
        Task.FromResult(change.Written.Any(property => property.IsSeenErased || $"{property.Value}" == "bad") ? "No." : null);

    public async ValueTask InitializeAsync()
    {
        Server = await new TeamServer
        {
            Callback = () => Access.Write,
            Collections = hhs => hhs.AddMaps<Row>("rows").Check(RecordAsync, new() { OncePerWrite = true }),
        }.StartAsync(options => options.DevicesMax = 1);
        Ann = await UserDevice.LogInAsync(Server, "ann");

        Task<string?> RecordAsync(Change<Row> change)
        {
            Calls.Enqueue(change);
            return Check(change);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await Ann.DisposeAsync();
        await Server.DisposeAsync();
        GC.SuppressFinalize(this);
    }

    /// <summary>Gives the device an item with the note "old" for each key, and then takes the device offline.</summary>
    protected async Task LeaveWithAsync(params string[] keys)
    {
        await OnServer.PutAsync(keys.ToDictionary(key => key, _ => new Row("old")));
        OnDevice = await Ann.MapAsync<Row>(Name);
        await Eventually.Holds(async () => await OnDevice.CountAsync() == keys.Length, "the items have arrived");
        await Ann.LeaveAsync();
    }

    /// <summary>Syncs the device, and describes all calls so far.</summary>
    protected async Task<string[]> ReturnAsync()
    {
        await Ann.ComeBackAsync(Server);
        await Ann.SavedAsync(Name);
        return [.. Calls.Select(Describe)];
    }

    /// <summary>Reads the whole feed, and returns the devices' writes.</summary>
    protected async Task<Change<Row>[]> ReadFeedAsync()
    {
        var (copy, end) = (new FeedCopy<Row>(), await Family.CursorAsync("a"));
        await copy.ReadAsync(Family.FeedAsync, () => copy.Cursors[Name] == end);
        Assert.All(copy.Changes, change => Assert.Equal(change.UserId is null, change.WriteId is null));
        return [.. copy.Changes.Where(change => change.WriteId is not null)];
    }

    protected static Task SetNoteAsync(IReplicatedMap<Row> map, string key, string? note) => map.UpdateAsync(key, row => row with { Note = note });

    /// <summary>Returns a text such as "edit a note:old>new". A question mark stands for a seen value that is erased.</summary>
    protected static string Describe(Change<Row> change)
    {
        string kind = change.IsEdit ? "edit" : change.Written.Count > 0 ? "add" : "remove";
        var shown = change.Written.Where(property => change.IsEdit || property.Name == "note");
        return string.Join(' ', [kind, change.Key, .. shown.Select(property => $"{property.Name}:{SeenIn(property)}>{property.Value}")]);

        static string SeenIn(WrittenProperty property) => property is { IsSeenErased: true, Seen.ValueKind: JsonValueKind.Null } ? "?" : $"{property.Seen}";
    }
}
