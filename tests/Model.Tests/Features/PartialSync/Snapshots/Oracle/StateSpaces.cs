using Hhs.Model.Dag;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Tests.Types;
using Hhs.Model.Tests.Types.Space;
using Hhs.Model.Tests.Types.Space.Laws;
using Hhs.Model.Types.Capabilities;
using Hhs.Model.Types.Counter;
using Hhs.Model.Types.Members;
using Hhs.Model.Types.Space;

namespace Hhs.Model.Tests.States.Oracle;

/// <summary>A random space with members of every kind, nested sets among them; in every other one capabilities come and go.</summary>
internal sealed class StateSpaces
{
    private static readonly SecretKey[] People = [.. Enumerable.Range(0, 3).Select(SpaceWriter.Person)];

    private readonly Random _random;
    private readonly bool _hasCapabilities;
    private readonly SpaceWriter _writer;
    private readonly MemoryReplica _replica;

    public StateSpaces(Random random, int length)
    {
        (_random, _hasCapabilities) = (random, random.Next(2) == 0);
        _writer = new(SpaceWriter.CreatePayload($"{random.Next()}", People[..1], "none",
            _hasCapabilities ? [("admin", ["admin"]), ("write", ["admin"])] : null, _hasCapabilities ? [("transact", "write"), ("op", "write")] : null));
        _replica = MemoryReplica.Of(_writer.Create);
        if (_hasCapabilities)
        {
            foreach (var person in People[1..]) Offer(0, SpaceWriter.Op("capabilities", CapabilityPayloads.AddIdentity(person.PublicKey)), _replica.Log.FrontierVersion);
            Offer(0, SpaceWriter.Op("capabilities", CapabilityPayloads.Grant(People[1].KeyId.ToString(), "write", [_writer.Id])), _replica.Log.FrontierVersion);
        }
        foreach (string type in RandomOperations.Types.OrderBy(_ => random.Next()).Take(random.Next(2, 6))) Offer(0, NewMember(type), _replica.Log.FrontierVersion);
        for (int tries = 0; _replica.Log.Count < length && tries < length * 6; tries++)
        {
            var at = StateHistories.RandomVersion(_replica.Log, random);
            if (Next(at) is { } payload) Offer(random.Next(People.Length), payload, at);
        }
    }

    public StateHistory History(string name) => StateHistory.Of(name, _replica);

    private void Offer(int who, Literal.Map payload, DagVersion at) => _replica.Admit(_writer.Make(People[who], payload, [.. _replica.Log.PositionOf(at)]));

    private Literal.Map NewMember(string type) => SpaceWriter.Member(type, RandomOperations.Create(type, _random, isMember: true));

    private Literal.Map? Next(DagVersion at)
    {
        if (_random.Next(15) == 0) return NewMember(RandomOperations.Types[_random.Next(RandomOperations.Types.Length)]);
        if (_hasCapabilities && _random.Next(6) == 0)
        {
            string who = People[_random.Next(1, 3)].KeyId.ToString(), name = _random.Next(3) == 0 ? "admin" : "write";
            var origins = ((ReplicatedSpace)_replica.Replica.Object!).Capabilities!.View(at).SurvivingOrigins(name);
            return SpaceWriter.Op("capabilities", _random.Next(2) == 0 ? CapabilityPayloads.Grant(who, name, origins) : CapabilityPayloads.Revoke(who, name, origins));
        }
        var now = _replica.Settle(at);
        if (now.OpenCount > 0 && _random.Next(4) == 0) return SpaceWriter.Resolve(now.Review()[_random.Next(now.OpenCount)].Entry, _random.Next(4) == 0 ? "dismiss" : "retry");
        var changes = now.Members.OrderBy(_ => _random.Next()).Take(_random.Next(1, 4)).Select(m => (m.Id, Change(m.Type.TypeId, now.Member(m.Id)!))).ToList();
        if (changes.Count == 0) return null;
        if (_random.Next(2) == 0) return SpaceWriter.Op(changes[0].Id, changes[0].Item2);
        // What only one of several can have makes transactions void.
        var scarce = now.Members.Where(m => m.Type.TypeId == CounterType.Id).Select(m => (m.Id, Total: ((CounterState)now.Member(m.Id)!).Total)).ToList();
        if (scarce.Count > 0) changes.Add((scarce[0].Id, CounterPayloads.Add(-1)));
        return SpaceWriter.Transact(scarce.Take(1).Select(s => (Literal)SpaceWriter.Condition(s.Id, "atLeast", s.Total.ToString())), changes, review: _random.Next(2) == 0);
    }

    private Literal.Map Change(string typeId, MemberState state) =>
        state is ReplayedState replayed ? RandomOperations.Next(replayed.Object, replayed.Version, _random) : RandomOperations.Blind(typeId, _random);
}
