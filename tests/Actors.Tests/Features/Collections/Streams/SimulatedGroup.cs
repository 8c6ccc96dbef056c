using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Capabilities;
using Hhs.Replicas;

namespace Hhs.Actors.Tests.Collections;

/// <summary>Devices that share one object, and change each other's access at random. Ann owns the object, and Bob is a manager.</summary>
internal sealed class SimulatedGroup
{
    private readonly Random _random;
    private readonly List<ContentHash> _removals = [];
    private ContentHash? _permissions;

    public SimulatedGroup(Random random)
    {
        _random = random;
        Devices = [.. ((string[])["ann", "bob", "carol", "dave", "erin"]).Select(name => new SimulatedDevice($"{name}'s phone", name, random.Next()))];
    }

    public IReadOnlyList<SimulatedDevice> Devices { get; }

    private SimulatedDevice Ann => Devices[0];

    private SimulatedDevice Bob => Devices[1];

    /// <summary>Creates a private object. Bob adds Dave while Ann removes Erin, so Dave lacks the key of Ann's next write.</summary>
    public async Task CreatePrivateAsync(Literal.Map create)
    {
        OpenEverywhere(Ann.Seal(create));
        await Ann.Handle.ApplyAsync(new MemberMessages.LetIn(Bob.Card, Right.Manage));
        var (carol, dave, erin) = (Devices[2], Devices[3], Devices[4]);
        foreach (var writer in (SimulatedDevice[])[carol, erin]) await Ann.Handle.ApplyAsync(new MemberMessages.LetIn(writer.Card, Right.Write));
        foreach (var device in Devices) device.Hear(Ann);
        await Bob.Handle.ApplyAsync(new MemberMessages.LetIn(dave.Card, Right.Write));
        await RemoveAsync(Ann, new(new AccessChange.Takes(erin.Person.Id, Right.Read)));
        dave.Hear(Bob);
    }

    public async Task CreateWithPermissionsAsync(Literal.Map create)
    {
        var defined = new Dictionary<string, string[]> { ["admin"] = [], [Write] = ["admin"] };
        OpenEverywhere(Entry.Make(CapabilityPayloads.Create(CapabilityType.Ours, "rights", [Ann.Secret.Signing.PublicKey], defined), Position.Empty));
        _permissions = Ann.Handle.Id;
        foreach (var key in Devices.Skip(1).Select(device => device.Secret.Signing.PublicKey))
        {
            await Ann.Handle.ApplyAsync(new CapabilityMessages.AddIdentity(key));
            await Ann.Handle.ApplyAsync(new CapabilityMessages.Grant(key.KeyId, Write));
        }
        await Ann.Handle.ApplyAsync(new CapabilityMessages.Grant(Bob.Secret.Signing.KeyId, "admin"));
        var rules = new AuthorityRules($"{_permissions}", new Dictionary<string, string> { [AuthorityRules.All] = Write }, ["admin"], RefAdvanceCreators: true);
        OpenEverywhere(Entry.Make(rules.WriteTo(create), Position.Empty));
        await Ann.Handle.ApplyAsync(new CapabilityMessages.AdvanceReference());
        foreach (var device in Devices) Sync(device, Ann, isComplete: true);
    }

    /// <summary>Passes entries to a device. An incomplete sync leaves out some branches, which changes the order of arrival.</summary>
    public void Sync(SimulatedDevice to, SimulatedDevice from, bool isComplete)
    {
        if (_permissions is { } permissions) to.Import(permissions, from.LogOf(permissions));
        var missing = from.LogOf(to.Handle.Id).ExceptBy(to.LogOf(to.Handle.Id).Select(entry => entry.Hash), entry => entry.Hash);
        var sent = missing.Where(_ => isComplete || _random.Next(8) > 0).ToArray();
        foreach (var batch in sent.Chunk(_random.Next(1, 12))) to.Import(to.Handle.Id, batch);
    }

    /// <summary>Gives or takes a right. It throws if the chosen manager may not do that.</summary>
    public Task ChangeAccessAsync()
    {
        var (manager, other) = (Devices[_random.Next(2)], Devices[_random.Next(1, Devices.Count)]);
        return _permissions is { } permissions ? ChangePermissionAsync(new(manager, permissions), manager, other) : ChangeMemberAsync(manager, other);
    }

    /// <summary>Lets a device ask for missing keys, and answer such requests.</summary>
    public Task ExchangeKeysAsync(SimulatedDevice device) => _permissions is null ? device.Handle.ApplyAsync(new LinkMessages.Tend()) : Task.CompletedTask;

    private async Task ChangeMemberAsync(SimulatedDevice manager, SimulatedDevice other)
    {
        switch (_random.Next(12))
        {
            case < 3:
                var right = _random.Next(2) == 0 ? Right.Read : Right.Write;
                await RemoveAsync(manager, new(new AccessChange.Takes(other.Person.Id, right)));
                break;
            case 3:
                var revocation = new AccessChange.Strikes(DeviceRevocation.Create(other.Person, other.Secret.Id));
                await RemoveAsync(manager, new(revocation) { By = other.Person });
                break;
            case < 7 when _removals.Count > 0:
                // Ann needs the removal to undo it, and the undo of a device's revocation restores only the writes that she has.
                foreach (var device in Devices) Sync(Ann, device, isComplete: true);
                await Ann.Handle.ApplyAsync(new MemberMessages.Decide(new AccessChange.UndoEntry(_removals[^1])) { By = Ann.Person });
                _removals.RemoveAt(_removals.Count - 1);
                break;
            default:
                await manager.Handle.ApplyAsync(new MemberMessages.LetIn(other.Card, Right.Write));
                break;
        }
    }

    // The removal is the first entry of the write. A new key can follow it.
    private async Task RemoveAsync(SimulatedDevice manager, MemberMessages.Decide removal)
    {
        int first = manager.LogOf(manager.Handle.Id).Count;
        await manager.Handle.ApplyAsync(removal);
        _removals.Add(manager.LogOf(manager.Handle.Id)[first].Hash);
    }

    private async Task ChangePermissionAsync(ObjectHandle permissions, SimulatedDevice manager, SimulatedDevice other)
    {
        var (key, capability) = (other.Secret.Signing.KeyId, other == Bob && _random.Next(2) == 0 ? "admin" : Write);
        await permissions.ApplyAsync(_random.Next(2) == 0 ? new CapabilityMessages.Revoke(key, capability) : new CapabilityMessages.Grant(key, capability));
        await manager.Handle.ApplyAsync(new CapabilityMessages.AdvanceReference());
    }

    private void OpenEverywhere(Entry create)
    {
        foreach (var device in Devices) device.Open(create);
    }

    private const string Write = "write";
}
