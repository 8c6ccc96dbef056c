using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Tests.Types;
using Hhs.Model.Tests.Types.Capabilities;
using Hhs.Model.Tests.Types.Space;
using Hhs.Model.Types;
using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Capabilities;
using Hhs.Model.Types.Counter;
using Hhs.Model.Types.GrowSet;
using Hhs.Model.Types.Log;
using Hhs.Model.Types.Record;
using Hhs.Model.Types.Register;
using Hhs.Model.Types.Sequence;
using Hhs.Model.Types.Set;
using Hhs.Model.Types.Text;
using static Hhs.Model.Tests.Types.Capabilities.CapabilityScript;

namespace Hhs.Model.Tests.States.Oracle;

/// <summary>One small history for each type, with something concurrent in each.</summary>
internal static class VectorHistories
{
    public static IEnumerable<VectorHistory> All() =>
    [
        new("counter", Beside(CounterPayloads.Create("c", 5), CounterPayloads.Add(2), CounterPayloads.Add(-9))),
        new("grow-only set", Beside(GrowSetPayloads.Create("g", 1), GrowSetPayloads.Add(1, 2), GrowSetPayloads.Add(new string('x', 70)))),
        new("log", Beside(LogPayloads.Create("l"), LogPayloads.Append("one"), LogPayloads.Append("other"))),
        new("register", Beside(RegisterPayloads.Create("r", "first"), RegisterPayloads.Set("second"), RegisterPayloads.Clear)),
        .. ((bool[])[true, false]).Select(forOriginals => new VectorHistory(forOriginals ? "set of the original" : "set", Set(forOriginals))),
        new("set of registers", SetOfObjects()),
        new("record", Record()),
        new("sequence", Sequence()),
        new("text", Text()),
        new("capabilities", People().Replica),
        new("counter with an authority", Guarded(out var people), people),
        new("space", Space(hasCapabilities: false)),
        new("space with capabilities", Space(hasCapabilities: true)),
    ];

    /// <summary>Operations that know nothing of each other.</summary>
    private static MemoryReplica Beside(Literal.Map create, params ReadOnlySpan<Literal.Map> operations)
    {
        var replica = MemoryReplica.Of(create, TypeRegistry.BuiltIn.WithAssumedRules(RuleSet.D3c0937));
        var at = replica.Log.Frontier;
        foreach (var operation in operations) replica.Append(operation, at);
        return replica;
    }

    private static MemoryReplica Set(bool forOriginals)
    {
        var options = new SetOptions { Seed = "s", InitialElements = ["a", "b", "c"], AcceptRedundantDelete = true, SupportBarrierDelete = true };
        // The plain delete leaves "a", which somebody else adds again; the barrier takes "b" away all the same.
        return Beside(SetPayloads.Create(options, forOriginals), SetPayloads.Delete(CanonicalJson.Hash("a"), barrier: false), SetPayloads.Add("a", null),
            SetPayloads.Delete(CanonicalJson.Hash("b"), barrier: true), SetPayloads.Add("b", null));
    }

    private static MemoryReplica SetOfObjects()
    {
        var replica = MemoryReplica.Of(SetPayloads.Create(new SetOptions { Seed = "s", ContentType = RegisterType.Id }, forOriginals: false));
        var one = replica.Append(SetPayloads.Add(RegisterPayloads.Create("one")));
        var two = replica.Append(SetPayloads.Add(RegisterPayloads.Create("two", 2)));
        replica.Append(SetPayloads.Update(one, RegisterPayloads.Set(1)));
        replica.Append(SetPayloads.Delete(two));
        return replica;
    }

    private static MemoryReplica Record()
    {
        var replica = MemoryReplica.Of(RecordPayloads.Create("r", Literal.Map.Of(("title", "Home"), ("old", true))));
        var inner = replica.Append(RecordPayloads.Add("inner", RecordPayloads.Create("i")));
        var visits = replica.Append(RecordPayloads.Update(inner, RecordPayloads.Add("visits", CounterPayloads.Create("v"))));
        replica.Append(RecordPayloads.Update(inner, RecordPayloads.Update(visits, CounterPayloads.Add(3))));
        var at = replica.Log.Frontier;
        replica.Append(RecordPayloads.Set(("title", "Start"), ("inner", 0)), at);
        replica.Append(RecordPayloads.Keep("inner", inner), at);
        replica.Append(RecordPayloads.Remove("title", "old"), at);
        return replica;
    }

    private static MemoryReplica Sequence()
    {
        var replica = MemoryReplica.Of(SequencePayloads.Create("s"));
        replica.Append(SequencePayloads.Insert(View(), 0, "a", "b", "c", "d"));
        var (at, view) = (replica.Log.Frontier, View());
        replica.Append(SequencePayloads.Move(view, 0, 3), at);
        replica.Append(SequencePayloads.Move(view, 0, 4), at);
        replica.Append(SequencePayloads.Delete(view, 1, 1)[0], at);
        replica.Append(SequencePayloads.Insert(view, 2, 1, 2), at);
        return replica;

        SequenceView View() => ((ReplicatedSequence)replica.Replica.Object!).View(replica.Log.FrontierVersion);
    }

    private static MemoryReplica Text()
    {
        var replica = MemoryReplica.Of(TextPayloads.Create("t"));
        replica.Append(TextPayloads.Insert(View(), 0, "Hello \ud83d\ude00 world"));
        var (at, view) = (replica.Log.Frontier, View());
        replica.Append(TextPayloads.Delete(view, 1, 3)[0], at);
        replica.Append(TextPayloads.Insert(view, 6, "dear "), at);
        return replica;

        TextView View() => ((ReplicatedText)replica.Replica.Object!).View(replica.Log.FrontierVersion);
    }

    private static CapabilityScript People()
    {
        var people = new CapabilityScript(CapabilityType.Ours, "people", Alice, Bob);
        people.Write(Creator, people.Grant(Alice, "admin"));
        people.Write(Alice, people.Grant(Bob, "write"));
        people.Write(Creator, CapabilityPayloads.CreateCap("sell", "write", "creator"));
        return people;
    }

    private static MemoryReplica Guarded(out MemoryReplica people)
    {
        var script = People();
        people = script.Replica;
        var rules = new AuthorityRules(script.Object.Id.ToString(), new Dictionary<string, string> { ["add"] = "write" }, [], RefAdvanceCreators: true);
        var replica = MemoryReplica.Of(rules.WriteTo(CounterPayloads.Create("c", 1)), foreign: ForeignObjects.Of(people));
        Write(Creator, CapabilityPayloads.RefAdvance(script.Object.Id, people.Log.Frontier), replica.Log.Frontier);
        var at = replica.Log.Frontier;
        Write(Bob, CounterPayloads.Add(10), at);
        Write(Creator, CounterPayloads.Add(100), at);
        // Bob's right is taken from him beside his write, which does not count then.
        script.Write(Creator, script.Revoke(Bob, "write"));
        Write(Creator, CapabilityPayloads.RefAdvance(script.Object.Id, people.Log.Frontier), at);
        return replica;

        void Write(SecretKey author, Literal.Map operation, Position on)
        {
            Assert.True(replica.Log.TryVersion(on, out var version));
            replica.Append(((GuardedObject)replica.Replica.Object!).Sign(operation, version, author), on);
        }
    }

    private static MemoryReplica Space(bool hasCapabilities)
    {
        SecretKey one = SpaceWriter.Person(0), two = SpaceWriter.Person(1);
        var writer = new SpaceWriter(SpaceWriter.CreatePayload("s", [one], sealAuthority: null,
            hasCapabilities ? [("admin", ["admin"]), ("write", ["admin"])] : null, requires: null));
        var replica = MemoryReplica.Of(writer.Create);
        if (hasCapabilities)
        {
            Write(one, SpaceWriter.Op("capabilities", CapabilityPayloads.AddIdentity(two.PublicKey)));
            Write(one, SpaceWriter.Op("capabilities", CapabilityPayloads.Grant(two.KeyId.ToString(), "write", [writer.Id])));
        }
        var stock = Write(one, SpaceWriter.Member("stock", CounterPayloads.Create("stock", 1)));
        var sales = Write(one, SpaceWriter.Member("sales", LogPayloads.Create("sales")));
        var buyer = Write(one, SpaceWriter.Member("buyer", RegisterPayloads.Create("buyer", "nobody")));
        // What a member began with is its maker's.
        Write(two, SpaceWriter.Member("door", RecordPayloads.Create("door", Literal.Map.Of(("open", true)))));
        var at = replica.Log.Frontier;
        // Both want the last one: one is sold, the other transaction waits.
        foreach (var (who, name) in ((SecretKey, string)[])[(one, "one"), (two, "two")])
        {
            Write(who, SpaceWriter.Transact([SpaceWriter.Condition(stock, "atLeast", "1")],
                [(stock, CounterPayloads.Add(-1)), (sales, LogPayloads.Append(name)), (sales, LogPayloads.Append("paid")), (buyer, RegisterPayloads.Set(name))], review: true), at);
        }
        Write(two, SpaceWriter.Op(sales, LogPayloads.Append("beside")), at);
        Write(two, SpaceWriter.Op(buyer, RegisterPayloads.Set("somebody")), at);
        return replica;

        ContentHash Write(SecretKey author, Literal.Map payload, Position? on = null)
        {
            var entry = writer.Make(author, payload, [.. on ?? replica.Log.Frontier]);
            var judgement = replica.Admit(entry);
            Assert.True(judgement is Judgement.Admitted, judgement.ToString());
            return entry.Hash;
        }
    }
}
