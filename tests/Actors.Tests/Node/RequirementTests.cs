using Hhs.Actors.Node;
using Hhs.Model;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Model.Types.Record;
using Hhs.Model.Types.Set;
using Hhs.Model.Types.Space;

namespace Hhs.Actors.Tests.Node;

/// <summary>Which writes need a permission.</summary>
public sealed class RequirementTests : IAsyncLifetime
{
    private HhsNode _ann = null!, _vic = null!;
    private CapabilitiesHandle _team = null!;

    private sealed record Card(string Title);

    public async ValueTask InitializeAsync()
    {
        _ann = await HhsNode.StartAsync(new() { Listen = [new("ws://127.0.0.1:0")] });
        _vic = await HhsNode.StartAsync(new() { Peers = [_ann.Address()] });
        _team = await _ann.CapabilitiesAsync("team", new Dictionary<string, string[]> { ["write"] = [], ["admin"] = [] });
        await _team.AddIdentityAsync(_vic.PublicKey);
    }

    public async ValueTask DisposeAsync()
    {
        await _vic.DisposeAsync();
        await _ann.DisposeAsync();
    }

    [Fact(Timeout = Hang.Test)]
    public async Task RequireAll_refuses_every_kind_of_map_write_from_a_peer_without_the_permission()
    {
        var record = await _ann.Objects.CreateAsync<RecordHandle>(authority: _team.RequireAll("write"));
        await _ann.Objects.NameAsync(record.Id, "board");
        await (await _ann.MapAsync<Card>("board")).PutAsync("a", new("by Ann"));
        await record.Object.AdvanceReferenceAsync();
        var copy = await CopyAsync(record.Object);
        await _vic.Objects.NameAsync(record.Id, "board");
        var board = await _vic.MapAsync<Card>("board");
        Func<Task>[] writes =
        [
            () => board.AddAsync(new("by Vic")), () => board.UpdateAsync("a", _ => new("by Vic")), () => board.RemoveAsync("a"),
            () => new RecordHandle(copy).AddNestedAsync("n", RecordPayloads.Create("n")),
        ];
        foreach (var write in writes) Assert.Contains("'write'", (await Assert.ThrowsAsync<HhsException>(write)).Message, StringComparison.Ordinal);
    }

    // So a released peer, which knows no "all", judges the object in the same way.
    [Fact]
    public void A_permission_for_all_operations_is_stored_as_the_list_of_operations()
    {
        var creates = TypeRegistry.BuiltIn.Descriptions.Select(each => each.Create(new("s", Creator: _ann.PublicKey)));
        NativeType[] types = [.. creates.Select(TypeOf).OfType<NativeType>()];
        Assert.Equal(8, types.Length);
        foreach (var type in types)
        {
            var listed = _team.Require([.. type.Operations.Select(operation => (operation, "write"))]);
            Assert.Equal(type.Description!.Create(new("s", Authority: listed)), type.Description.Create(new("s", Authority: _team.Require(("all", "write")))));
        }
        var mixed = new SetOptions { Seed = "s", Authority = _team.Require(("delete", "admin"), ("all", "write")) };
        Assert.Equal("""{"add":"write","delete":"admin","update":"write"}""", RequirementsOf(SetPayloads.Create(mixed, forOriginals: false)));
        Assert.Equal("""{"add":"write","delete":"admin"}""", RequirementsOf(SetPayloads.Create(mixed, forOriginals: true)));

        var poll = _team.RequireAll("write").WriteTo(Literal.Map.Of(("type", Samples.PollType.Id)), new Samples.PollType());
        Assert.Equal("""{"close":"write","vote":"write"}""", RequirementsOf(poll));

        static IReplicatedType? TypeOf(Literal.Map create) => TypeRegistry.BuiltIn.TryGet(create.Text("type")!, out var type) ? type : null;
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_permission_for_an_unknown_operation_is_refused_with_the_valid_operations()
    {
        await RefusedAsync("'put'. Its operations are set, remove, add, keep, update",
            _ann.Objects.CreateAsync<RecordHandle>(authority: _team.Require(("put", "write"))));
        await RefusedAsync("'remove'. Its operations are add, delete", _ann.Objects.CreateAsync<SetHandle>(authority: _team.Require(("remove", "write"))));
        // The original's set has no permission for writes in its objects.
        var ofObjects = new SetOptions { Seed = "s", ContentType = SetType.Id, Authority = _team.Require(("all", "write")) };
        await RefusedAsync("'update'. Its operations are add, delete", _ann.Objects.CreateAsync(SetPayloads.Create(ofObjects, forOriginals: true)));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Transaction_spaces_and_their_objects_accept_a_permission_for_all_operations_and_refuse_an_unknown_operation()
    {
        var all = new Dictionary<string, string> { ["all"] = "write" };
        var capabilities = new Dictionary<string, IReadOnlyList<string>> { ["write"] = [] };
        var options = new SpaceOptions { Seed = "s", Creators = [_ann.PublicKey], Capabilities = capabilities };
        Assert.Equal("""{"member":"write","op":"write","transact":"write"}""", SpacePayloads.Create(options with { Requires = all })["requires"]!.ToString());
        var space = await _ann.SpaceAsync("space", _ => options);
        await space.AddTextAsync("notes", all);
        Assert.Equal("""{"delete":"write","insert":"write"}""", ((Literal.Map)(await space.Object.LogAsync().LastAsync()).Payload)["requires"]!.ToString());
        await RefusedAsync("'remove'. Its operations are add, delete, update",
            space.AddSetAsync("tags", requires: new Dictionary<string, string> { ["remove"] = "write" }));
    }

    private async Task<ObjectHandle> CopyAsync(ObjectHandle anns)
    {
        var (copy, entries) = (await _vic.OpenAsync(anns.Id), (await anns.StatusAsync()).Entries);
        await Eventually.Holds(async () => (await copy.StatusAsync()).Entries == entries, "Vic has all");
        return copy;
    }

    private static string RequirementsOf(Literal.Map create) => create["capRequirements"]!.ToString();

    private static async Task RefusedAsync(string says, Task call) =>
        Assert.Contains(says, (await Assert.ThrowsAsync<HhsException>(() => call)).Message, StringComparison.Ordinal);
}
