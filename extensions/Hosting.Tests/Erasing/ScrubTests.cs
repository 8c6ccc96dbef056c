using Hhs.Actors.Attachments;
using Hhs.Actors.Collections;
using Hhs.Replicas;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.Hosting.Tests.Login;

/// <summary>An erased customer leaves no trace in the server's files.</summary>
public sealed class ScrubTests : IDisposable
{
    private const string Customer = "Acme Tiling Ltd";
    private readonly DataFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory(Timeout = Hang.Test)]
    [InlineData(true), InlineData(false)]
    public async Task Erasing_removes_every_trace_of_an_item_and_its_photo_without_a_scrub_but_keeps_files_of_other_collections(bool deletes)
    {
        await using var server = await StartAsync();
        var (photo, shared, undoable) = (await AttachAsync(server), await AttachAsync(server), await AttachAsync(server));
        await server.Boards["a"].PutAsync("job", new(Customer, File: photo));
        await server.Boards["a"].PutAsync("plan", new("plan", File: shared));
        await server.Boards["b"].PutAsync("plan", new("plan", File: undoable));
        await server.Boards["b"].PutAsync("plan", new("plan", File: shared));
        await using (var ann = await UserDevice.LogInAsync(server, "ann"))
        {
            await (await ann.OpenAsync()).PutAsync(Customer, new("refused"));
            await ann.WhenAsync(state => state.Refused.Count > 0);
        }
        var traces = new StoreTraces(Customer).WithFile(photo, Content);
        string[] before = traces.InFolder(_folder.Path);
        Assert.All([Customer, "the key of", "the content of"], trace => Assert.Contains(before, place => place.StartsWith(trace, StringComparison.Ordinal)));

        await server.Boards["a"].PutAsync("job", new("anonymous"));
        await (deletes ? server.Boards.DeleteAsync("a") : server.Boards.ForgetHistoryAsync("a"));
        Assert.Equal([shared, undoable], new[] { photo, shared, undoable }.Where(file => server.Node.Journal.Contains(file.Id, file.Id)));
        Assert.Empty(traces.InFolder(_folder.Path));
        Assert.True((await ScrubAsync(server)).IsComplete);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Scrubbing_reports_a_file_that_is_being_read_and_a_later_scrub_removes_the_file()
    {
        await using var server = await StartAsync();
        var photo = await AttachAsync(server);
        await server.Boards["a"].PutAsync("job", new(Customer, File: photo));
        await using (await server.Node.Attachments.OpenAsync(photo))
        {
            await server.Boards.DeleteAsync("a");
            Assert.Contains("in use", (await ScrubAsync(server)).Remaining);
        }
        Assert.True((await ScrubAsync(server)).IsComplete);
        Assert.False(server.Node.Journal.Contains(photo.Id, photo.Id));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Scrubbing_finishes_an_interrupted_deletion_and_reports_an_erasure_that_cannot_be_finished()
    {
        await using var server = await StartAsync();
        await server.Boards["a"].PutAsync("job", new(Customer));
        var id = (await server.Node.Objects.IdOfAsync("boards/a"))!.Value;
        var store = new GenerationStore(server.Node.Journal);
        Assert.True(store.TryReplace("boards/a", new(), new() { Number = 1, Origin = 1, IsDeleted = true, Pending = new("boards/a", CopyTo: 0, [id]) }));
        Assert.True(store.TryReplace("unregistered/a", new(), new() { Pending = new("unregistered/a", CopyTo: 1, [id]) }));

        Assert.StartsWith("The erasure of 'unregistered/a' is unfinished", (await ScrubAsync(server)).Remaining);
        Assert.Empty(new StoreTraces(Customer).InFolder(_folder.Path));
    }

    private static byte[] Content => new byte[100_000];

    private static Task<Attachment> AttachAsync(TeamServer server) => server.Node.Attachments.AddAsync(new MemoryStream(Content), "photo.jpg");

    private static Task<ScrubResult> ScrubAsync(TeamServer server) => server.Services.GetRequiredService<HhsStorage>().ScrubAsync();

    private Task<TeamServer> StartAsync() =>
        new TeamServer { Collections = hhs => hhs.AddMaps<Card>("boards").Check((Change<Card> change) => $"{change.Key} is closed.") }
            .StartAsync((builder, _) => builder.Configuration["Hhs:data-directory"] = _folder.Path);
}
