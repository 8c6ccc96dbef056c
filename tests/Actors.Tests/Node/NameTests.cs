using Hhs.Actors.Node;
using Hhs.Actors.Settings;
using Hhs.Model.Hashing;
using Hhs.Replicas;

namespace Hhs.Actors.Tests.Node;

public sealed class NameTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("hhs-names-");

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact(Timeout = Hang.Test)]
    public async Task An_object_is_found_by_its_name_after_a_restart()
    {
        var settings = new HhsSettings { DataDirectory = _folder.FullName };
        ContentHash id;
        await using (var first = await HhsNode.StartAsync(settings))
        {
            id = (await first.Objects.CreateAsync<SpaceHandle>()).Id;
            Assert.Null(await first.Objects.IdOfAsync("theatre"));
            await first.Objects.NameAsync(id, "theatre");
        }
        await using var node = await HhsNode.StartAsync(settings);
        Assert.Equal(id, await node.Objects.IdOfAsync("theatre"));
        await node.Objects.NameAsync(id, "theatre");
        Assert.Equal([("theatre", id)], new LocalNames(node.Journal).All);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Naming_is_refused_for_a_taken_or_invalid_name_and_for_a_missing_object()
    {
        await using var node = await HhsNode.StartAsync(new());
        var todos = await node.MapAsync<string>("todos");
        await todos.PutAsync("1", "bread");
        var set = await node.Objects.CreateAsync<SetHandle>();

        Assert.Contains("already", (await Assert.ThrowsAsync<HhsException>(() => node.Objects.NameAsync(set.Id, "todos"))).Message, StringComparison.Ordinal);
        await Assert.ThrowsAsync<HhsException>(() => node.Objects.NameAsync(set.Id, "-x"));
        var entry = await set.AddAsync("no object");
        await Assert.ThrowsAsync<ObjectNotHereException>(() => node.Objects.NameAsync(entry, "tags"));

        Assert.Equal([("todos", (await todos.RecordAsync()).Id)], new LocalNames(node.Journal).All);
        Assert.Equal("bread", await todos.GetAsync("1"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_collection_opens_the_object_that_was_given_its_name()
    {
        await using var node = await HhsNode.StartAsync(new());
        var record = await node.Objects.CreateAsync<RecordHandle>();
        await record.SetAsync("1/", "bread");
        await node.Objects.NameAsync(record.Id, "todos");
        Assert.Equal("bread", await (await node.MapAsync<string>("todos")).GetAsync("1"));
    }
}
