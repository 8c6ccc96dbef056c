using System.Text.Json.Serialization;
using Hhs.Actors.Attachments;
using Hhs.Actors.Collections;
using Hhs.Login;
using Hhs.Peer;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.Hosting.Tests.Login.Replay;

internal sealed record Part(string Name, string Note = "", [property: Counter] int Stock = 0, Attachment? Photo = null);

[JsonSerializable(typeof(Part))]
internal sealed partial class PartsJson : JsonSerializerContext;

/// <summary>A server with each kind of collection. It refuses the word "bad", a negative stock, and any change of a part named "frozen".</summary>
internal static class PartsServer
{
    public const string Map = "parts/a", List = "steps/a", Log = "events/a", Text = "notes/a";

    public static async Task<TeamServer> StartAsync(bool isChecked = true, int devicesMax = 20, bool wipes = false)
    {
        var server = new TeamServer { Collections = Register };
        foreach (string name in new[] { Map, List, Log, Text }) server.Rights[("ann", name)] = server.Rights[("eve", name)] = Access.Write;
        return await server.StartAsync(options => (options.DevicesMax, options.WipeOnLostAccess) = (devicesMax, wipes));

        void Register(HhsBuilder hhs)
        {
            hhs.AddTexts("notes");
            if (isChecked) hhs.AddMaps<Part>("parts").Check(Check).AddLists<Part>("steps").Check(Check).AddLogs<Part>("events").Check(Check);
            else hhs.AddMaps<Part>("parts").AddLists<Part>("steps").AddLogs<Part>("events");
        }
    }

    public static IReplicatedMap<Part> Parts(this TeamServer server) => server.PartMaps()["a"];

    public static IReplicatedMaps<Part> PartMaps(this TeamServer server) => server.Services.GetRequiredService<IReplicatedMaps<Part>>();

    public static IReplicatedList<Part> Steps(this TeamServer server) => server.Services.GetRequiredService<IReplicatedLists<Part>>()["a"];

    public static IReplicatedLog<Part> Events(this TeamServer server) => server.Services.GetRequiredService<IReplicatedLogs<Part>>()["a"];

    public static async Task<string[]> NamesAsync(this IReplicatedList<Part> list) => [.. (await list.ToListAsync()).Select(each => each.Item.Name)];

    public static Task AddStockAsync(this IReplicatedMap<Part> parts, string key, int amount) =>
        parts.UpdateAsync(key, part => part with { Stock = part.Stock + amount });

    /// <summary>Reconnects, and returns the state in which nothing is unsaved.</summary>
    public static async Task<SyncState> ReturnAsync(this UserDevice device, TeamServer server, string name = Map)
    {
        await device.ComeBackAsync(server);
        return await device.SavedAsync(name);
    }

    public static Task DismissAsync(this UserDevice device) => device.Peer.Loop.InvokeAsync(() => device.Peer.Login.Dismiss(device.IdOf(Map)));

    private static string? Check(Change<Part> change) => change switch
    {
        { Before.Name: "frozen" } => "It is frozen.",
        { After: { Name: "bad" } or { Note: "bad" } } => "Bad word.",
        { After.Stock: < 0 } => "Sold out.",
        _ => null,
    };
}
