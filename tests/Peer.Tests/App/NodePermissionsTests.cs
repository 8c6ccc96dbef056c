using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Space;

namespace Hhs.Peer.Tests.App;

/// <summary>The contract for permissions, on a node.</summary>
public sealed class NodePermissionsTests : PermissionsContract
{
    protected override async Task<IUser> OpenAsync(string name, HhsNode? relay = null) =>
        new User(Ended(await HhsNode.StartAsync(new() { DataDirectory = FolderOf(name), Peers = relay is null ? [] : [relay.Address()], Types = Types })));

    [Fact(Timeout = Hang.Test)]
    public async Task An_object_with_a_seed_keeps_its_id_although_its_permissions_have_managers()
    {
        var node = Ended(await HhsNode.StartAsync(new()));
        var team = await node.CapabilitiesAsync("team", Permissions);
        var spelledOut = new AuthorityRules($"{team.Id}", new Dictionary<string, string> { ["all"] = "write" }, [], RefAdvanceCreators: true);
        var created = await node.Objects.CreateAsync<TextHandle>("seed", authority: team.RequireAll("write"));
        Assert.Equal((await node.Objects.CreateAsync<TextHandle>("seed", authority: spelledOut)).Id, created.Id);
    }

    private sealed class User(HhsNode node) : IUser
    {
        public PublicKey Key { get; } = node.PublicKey;

        public Task<CapabilitiesHandle> TeamAsync(string name = "team") => node.CapabilitiesAsync(name, Permissions);

        public IReplicatedMap<Todo> Map(string name, AuthorityRules? rules = null) =>
            rules is null ? node.Map(name, TodoJson.Default.Todo) : node.Map(name, TodoJson.Default.Todo, rules);

        public IReplicatedList<Todo> List(string name, AuthorityRules? rules = null) =>
            rules is null ? node.List(name, TodoJson.Default.Todo) : node.List(name, TodoJson.Default.Todo, rules);

        public IReplicatedLog<Todo> Log(string name, AuthorityRules? rules = null) =>
            rules is null ? node.Log(name, TodoJson.Default.Todo) : node.Log(name, TodoJson.Default.Todo, rules);

        public Task<IReplicatedSpace<Library>> SpaceAsync(string name, Func<SpaceOptions, SpaceOptions> options) => node.SpaceAsync<Library>(name, options);

        public Task<SpaceHandle> UntypedSpaceAsync(string name, Func<SpaceOptions, SpaceOptions> options) => node.SpaceAsync(name, options);

        public async Task<ObjectHandle> HandleAsync(string kind, string name, AuthorityRules? rules) => kind switch
        {
            "text" => (await node.TextAsync(name, authority: rules)).Object,
            "sequence" => (await node.SequenceAsync(name, authority: rules)).Object,
            "values" => (await node.LogAsync(name, authority: rules)).Object,
            "counter" => (await node.CounterAsync(name, authority: rules)).Object,
            "register" => (await node.RegisterAsync(name, authority: rules)).Object,
            "record" => (await node.RecordAsync(name, authority: rules)).Object,
            "set" => (await node.SetAsync(name, authority: rules)).Object,
            "growset" => (await node.GrowSetAsync(name, authority: rules)).Object,
            _ => throw new ArgumentOutOfRangeException(nameof(kind)),
        };

        public async Task<ObjectHandle> CreateAsync(Literal.Map create, string name)
        {
            var created = await node.Objects.CreateAsync(create);
            await node.Objects.NameAsync(created.Id, name);
            return created;
        }

        public Task<ContentHash?> IdOfAsync(string name) => node.Objects.IdOfAsync(name);

        public Task<ObjectHandle> FollowAsync(ContentHash id) => node.FollowAsync(id);

        public ValueTask DisposeAsync() => node.DisposeAsync();
    }
}
