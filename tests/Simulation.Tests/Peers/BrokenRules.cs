using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Model.Tests.Types;
using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Capabilities;
using Hhs.Model.Types.Counter;
using Hhs.Model.Types.Log;
using Hhs.Model.Types.Record;
using Hhs.Model.Types.Register;
using Hhs.Model.Types.Sequence;
using Hhs.Model.Types.Set;
using Hhs.Model.Types.Space;
using Hhs.Model.Types.Text;

namespace Hhs.Simulation.Tests.Peers;

/// <summary>Table of histories whose last entry breaks one rule of a type, and nothing else. Random payloads hardly ever get there.</summary>
internal static class BrokenRules
{
    /// <summary>What the refusal says, and what leads to it.</summary>
    public static readonly IReadOnlyList<(string Refusal, Action<Draft> Write)> All =
    [
        ("the element exists in the set already", draft =>
        {
            var set = Set(draft, new() { Seed = "", AcceptRedundantAdd = false });
            draft.Write(set, SetPayloads.Add("bread"));
            draft.Break(set, SetPayloads.Add("bread"));
        }),
        ("does not exist in the set", draft =>
        {
            var set = Set(draft, new() { Seed = "" });
            draft.Write(set, SetPayloads.Add("bread"));
            draft.Write(set, SetPayloads.Delete(CanonicalJson.Hash("bread")));
            draft.Break(set, SetPayloads.Delete(CanonicalJson.Hash("bread")));
        }),
        ("unknown content type", draft => draft.Break(Set(draft, new() { Seed = "", ContentType = "nothing" }), SetPayloads.Add(CounterPayloads.Create("")))),
        ("objects of this type cannot be nested", draft => draft.Break(Set(draft, new() { Seed = "", ContentType = CapabilityType.Ours.TypeId }), SetPayloads.Add(Capabilities(draft, CapabilityType.Ours)))),
        ("is not a nested object of this set", draft =>
        {
            var set = Set(draft, new() { Seed = "", ContentType = CounterType.Id, AcceptUpdateForDeleted = true });
            var counter = draft.Write(set, SetPayloads.Add(CounterPayloads.Create("")));
            var added = draft.Write(set, SetPayloads.Update(counter, CounterPayloads.Add(1)));
            draft.Break(set, SetPayloads.Update(added, CounterPayloads.Add(1)));
        }),
        ("ref-advance is only valid for permissioned sets", draft => draft.Break(draft.Make(SetPayloads.Create(new SetOptions { Seed = "" })), CapabilityPayloads.RefAdvance(CanonicalJson.Hash(""), Position.Empty))),

        ("barrier add is not supported by this set", draft => draft.Break(Set(draft, new() { Seed = "" }), SetPayloads.Add("bread", barrier: true))),
        ("barrier delete is not supported by this set", draft => draft.Break(Set(draft, new() { Seed = "", AcceptRedundantDelete = true }), SetPayloads.Delete(CanonicalJson.Hash("bread"), barrier: true))),
        ("a delete in this set has to be a barrier", draft =>
        {
            var (_, set) = Guarded(draft, CapabilityType.Original);
            draft.Break(set, SetPayloads.Delete(CanonicalJson.Hash("bread")));
        }),
        ("an update needs a set of nested objects", draft => draft.Break(Set(draft, new() { Seed = "" }), SetPayloads.Update(CanonicalJson.Hash("bread"), CounterPayloads.Add(1)))),
        ("is not the id of a nested object", draft => draft.Break(Set(draft, new() { Seed = "", ContentType = CounterType.Id, AcceptUpdateForDeleted = true }), SetPayloads.Update(default, CounterPayloads.Add(1)).With("elementHash", "bread"))),

        ("the required field 'name' is not among the initial ones", draft => draft.Break(draft.Make(RecordPayloads.Create("")), RecordPayloads.Add("person", RecordPayloads.Create("", schema: Named)))),
        ("the type of the nested object is not known", draft => draft.Break(draft.Make(RecordPayloads.Create("")), RecordPayloads.Add("person", CounterPayloads.Create("").With("type", "nothing")))),
        ("the nested object is not in the history of the operation", draft => draft.Break(draft.Make(RecordPayloads.Create("")), RecordPayloads.Keep("person", CanonicalJson.Hash("")))),
        ("objects of this type cannot be nested", draft => draft.Break(draft.Make(RecordPayloads.Create("")), RecordPayloads.Add("people", Capabilities(draft, CapabilityType.Original)))),
        ("capRequirements, refAdvance and refAdvanceCreators need capabilityRef", draft => draft.Break(draft.Make(RecordPayloads.Create("")), RecordPayloads.Add("votes", Rules(default).WriteTo(CounterPayloads.Create("")).Without("capabilityRef")))),
        ("capabilityRef needs capRequirements", draft => draft.Break(draft.Make(RecordPayloads.Create("")), RecordPayloads.Add("votes", Rules(default).WriteTo(CounterPayloads.Create("")).Without("capRequirements")))),
        ("capRequirements names an operation that the type does not have", draft => draft.Break(draft.Make(RecordPayloads.Create("")), RecordPayloads.Add("name", Rules(default).WriteTo(RegisterPayloads.Create(""))))),
        ("the nested object is not in the history of the operation", draft =>
        {
            var record = draft.Make(RecordPayloads.Create(""));
            var before = record.Log.Frontier;
            var counter = draft.Write(record, RecordPayloads.Add("votes", CounterPayloads.Create("")));
            draft.Write(record, RecordPayloads.Update(counter, CounterPayloads.Add(1)));
            draft.Break(record, RecordPayloads.Update(counter, CounterPayloads.Add(1)), at: before);
        }),

        ("this type does not support moving elements", draft =>
        {
            var (text, written) = Written(draft, TextPayloads.Create(""));
            draft.Break(text, SequencePayloads.Move(new ElementId(written, 1), Start));
        }),
        ("only the last element of an insert takes a right child", draft =>
        {
            var (text, written) = Written(draft, TextPayloads.Create(""));
            draft.Break(text, SequencePayloads.Insert(new(new(written, 1), TreeSide.Right), "text", "x"));
        }),
        ("only the last element of an insert takes a right child", draft =>
        {
            var (list, written) = Written(draft, SequencePayloads.Create(""));
            draft.Break(list, SequencePayloads.InsertBehind(new(written, 0), 1));
        }),
        ("has 3 elements", draft =>
        {
            var (text, written) = Written(draft, TextPayloads.Create(""));
            draft.Break(text, SequencePayloads.Delete([new(written, 2), new(written, 3)])[0]);
        }),
        ("the delete would split a surrogate pair", draft =>
        {
            var text = draft.Make(TextPayloads.Create(""));
            draft.Break(text, SequencePayloads.Delete([new(draft.Write(text, SequencePayloads.Insert(Start, "text", "a😀")), 2)])[0]);
        }),
        ("the insert would split a surrogate pair", draft =>
        {
            var text = draft.Make(TextPayloads.Create(""));
            draft.Break(text, SequencePayloads.Insert(new(new(draft.Write(text, SequencePayloads.Insert(Start, "text", "a😀")), 2), TreeSide.Left), "text", "x"));
        }),
        ("the element to move is not in the history of the move", draft =>
        {
            var (list, written) = Written(draft, SequencePayloads.Create(""));
            draft.Break(list, SequencePayloads.Move(new ElementId(written, 3), Start));
        }),
        ("an insert has 1 to 1024 items", draft => draft.Break(draft.Make(SequencePayloads.Create("")), SequencePayloads.Insert(Start, "items", new Literal.Array([])))),
        ("an item is longer than 65,536 bytes", draft => draft.Break(draft.Make(SequencePayloads.Create("")), SequencePayloads.Insert(Start, "items", new Literal.Array([new string('x', 65_535)])))),

        ("the space has 1 members", draft =>
        {
            var space = Space(draft, create => create.With("limits", Literal.Map.Of(("members", 1))));
            draft.Write(space, SpacePayloads.Member("one", CounterPayloads.Create("")));
            draft.Break(space, SpacePayloads.Member("other", CounterPayloads.Create("")));
        }),
        ("a transaction has at most 64 conditions and 1 operations here", draft =>
        {
            var (space, counter) = With(draft, CounterPayloads.Create(""), create => create.With("limits", Literal.Map.Of(("ops", 1))));
            draft.Break(space, SpacePayloads.Transact([], [(counter, CounterPayloads.Add(1)), (counter, CounterPayloads.Add(2))], isReviewed: false));
        }),
        ("the type 'nothing' of the member is not known", draft => draft.Break(Space(draft), SpacePayloads.Member("one", CounterPayloads.Create("").With("type", "nothing")))),
        ("objects of this type cannot be members of a space", draft => draft.Break(Space(draft), SpacePayloads.Member("one", Capabilities(draft, CapabilityType.Ours)))),
        ("a member of a space has no authority of its own", draft => draft.Break(Space(draft), SpacePayloads.Member("one", Rules(default).WriteTo(CounterPayloads.Create(""))))),
        ("requires needs a space with capabilities", draft => draft.Break(Space(draft), SpacePayloads.Member("one", CounterPayloads.Create(""), new Dictionary<string, string> { ["add"] = "write" }))),
        ("only the seal authority may seal", draft => draft.Break(Space(draft), SpacePayloads.Seal, draft.Other)),
        ("operations in a space have no author of their own", draft =>
        {
            var (space, counter) = With(draft, CounterPayloads.Create(""));
            draft.Break(space, SpacePayloads.Op(counter, CounterPayloads.Add(1).With("author", draft.Key.KeyId.ToString())));
        }),
        ("a nonce is a text of at most 64 units", draft =>
        {
            var (space, counter) = With(draft, CounterPayloads.Create(""));
            draft.Break(space, SpacePayloads.Op(counter, CounterPayloads.Add(1).With("nonce", new string('x', 65))));
        }),
        ("a member is void", draft =>
        {
            var space = Space(draft, requires: "member");
            Enrol(draft, space);
            var before = space.Log.Frontier;
            draft.Write(space, SpacePayloads.Op(SpacePayloads.Capabilities, CapabilityPayloads.Revoke(draft.Other.KeyId.ToString(), "write", Origins(space))));
            var member = draft.Write(space, SpacePayloads.Member("one", CounterPayloads.Create("")), draft.Other, before);
            draft.Break(space, SpacePayloads.Op(member.ToString(), CounterPayloads.Add(1)));
        }),
        ("there is no such transaction in the history of the resolve", draft =>
        {
            var (space, counter) = With(draft, CounterPayloads.Create(""));
            draft.Break(space, SpacePayloads.Resolve(ContentHash.Parse(counter), isRetried: false));
        }),
        ("the transaction is live: there is nothing to resolve", draft =>
        {
            var (space, counter) = With(draft, CounterPayloads.Create(""));
            draft.Break(space, SpacePayloads.Resolve(draft.Write(space, Take(counter, 0)), isRetried: true));
        }),
        ("the transaction has been resolved", draft =>
        {
            var (space, counter) = With(draft, CounterPayloads.Create("", 1));
            var before = space.Log.Frontier;
            ContentHash[] both = [draft.Write(space, Take(counter, 1)), draft.Write(space, Take(counter, 1), draft.Other, before)];
            var open = ((ReplicatedSpace)space.Replica.Object!).Settle(space.Log.FrontierVersion).Review()[0].Entry;
            draft.Write(space, SpacePayloads.Resolve(open, isRetried: false));
            draft.Break(space, SpacePayloads.Resolve(open, isRetried: true));
        }),
        ("a condition is a map", draft => Require(draft, _ => "holds")),
        ("no condition 'atLeast' here", draft => Require(draft, counter => SpacePayloads.Condition(counter, "atLeast", "1").Without("member"))),
        ("has no condition 'has'", draft => Require(draft, counter => SpacePayloads.Condition(counter, "has", "1"))),
        ("allOf and anyOf have at least one part", draft => Require(draft, _ => AnyOf())),
        ("a condition has at most 64 parts", draft => Require(draft, counter => AnyOf([.. Enumerable.Repeat((Literal)SpacePayloads.Condition(counter, "atLeast", "0"), 64)]))),
        ("a condition has at most 4 levels", draft => Require(draft, counter => Enumerable.Range(0, 5).Aggregate((Literal)SpacePayloads.Condition(counter, "atLeast", "0"), (inner, _) => AnyOf(inner)))),
        ("conditions have at most 131072 bytes", draft => Require(draft, counter => SpacePayloads.Condition(counter, "atLeast", new string('1', 131_072)))),
        ("the element exists in the set already", draft =>
        {
            var (space, set) = With(draft, SetPayloads.Create(new SetOptions { Seed = "", AcceptRedundantAdd = false }, forOriginals: false));
            draft.Write(space, SpacePayloads.Op(set, SetPayloads.Add("bread")));
            draft.Break(space, SpacePayloads.Op(set, SetPayloads.Add("bread")));
        }),
        ("a set in a space has no barriers", draft =>
        {
            var (space, set) = With(draft, SetPayloads.Create(new SetOptions { Seed = "" }, forOriginals: false));
            draft.Break(space, SpacePayloads.Op(set, SetPayloads.Add("bread", barrier: true)));
        }),
        ("a set takes add, with an element, and delete, with the hash of one", draft =>
        {
            var (space, set) = With(draft, SetPayloads.Create(new SetOptions { Seed = "" }, forOriginals: false));
            draft.Break(space, SpacePayloads.Op(set, CounterPayloads.Add(1)));
        }),
        ("a record in a space takes set and remove", draft =>
        {
            var (space, record) = With(draft, RecordPayloads.Create(""));
            draft.Break(space, SpacePayloads.Op(record, RecordPayloads.Add("votes", CounterPayloads.Create(""))));
        }),
        ("the element does not exist in the set", draft =>
        {
            var (space, set) = With(draft, SetPayloads.Create(new SetOptions { Seed = "" }, forOriginals: false));
            draft.Break(space, SpacePayloads.Op(set, SetPayloads.Delete(CanonicalJson.Hash("bread"))));
        }),
        ("an object nested in a member of a space has no authority of its own", draft =>
        {
            var (space, set) = With(draft, Counters);
            draft.Break(space, SpacePayloads.Op(set, SetPayloads.Add(Rules(space.Replica.Id).WriteTo(CounterPayloads.Create("")))));
        }),
        ("a member of a space waits for nothing", draft =>
        {
            var (space, set) = With(draft, Counters);
            draft.Write(space, SpacePayloads.Op(set, SetPayloads.Add(CounterPayloads.Create(""))));
            draft.Break(space, SpacePayloads.Op(set, SetPayloads.Update(CanonicalJson.Hash(""), CounterPayloads.Add(1))));
        }),

        ("the space has no capabilities", draft => draft.Break(Space(draft), SpacePayloads.Op(SpacePayloads.Capabilities, CapabilityPayloads.AddIdentity(draft.Other.PublicKey)))),
        ("capability 'write' exists", draft => draft.Break(draft.Make(Capabilities(draft, CapabilityType.Ours)), CapabilityPayloads.CreateCap("write"))),
        ("manager capability 'boss' does not exist", draft => draft.Break(draft.Make(Capabilities(draft, CapabilityType.Original)), CapabilityPayloads.CreateCap("read", "boss"))),
        ("the grantee is not an identity", draft => draft.Break(draft.Make(Capabilities(draft, CapabilityType.Ours)), CapabilityPayloads.Grant(draft.Other.KeyId.ToString(), "write", []))),
        ("capability 'read' does not exist", draft => draft.Break(draft.Make(Capabilities(draft, CapabilityType.Ours)), CapabilityPayloads.DeleteCap("read", []))),
        ("unknown action of a capability object", draft => draft.Break(Space(draft, requires: "op"), SpacePayloads.Op(SpacePayloads.Capabilities, CounterPayloads.Add(1)))),
        ("the key is none, or does not have the key id", draft => draft.Break(Space(draft, requires: "op"),
            SpacePayloads.Op(SpacePayloads.Capabilities, CapabilityPayloads.AddIdentity(draft.Other.PublicKey).With("keyId", draft.Key.KeyId.ToString())))),
        ("capOrigins are not the surviving origins of 'write'", draft =>
        {
            var space = Space(draft, requires: "op");
            Enrol(draft, space);
            draft.Break(space, SpacePayloads.Op(SpacePayloads.Capabilities, CapabilityPayloads.Revoke(draft.Other.KeyId.ToString(), "write", [CanonicalJson.Hash("")])));
        }),
        ("the object's capabilityRef is not the id of any object", draft => draft.Break(draft.Make(SetPayloads.Create(new SetOptions { Seed = "", Authority = Rules(default) with { CapabilityRef = "the team" } })), SetPayloads.Add("bread"))),
        ("the entries of the ref-advance reach one another", draft =>
        {
            var (caps, set) = Guarded(draft, CapabilityType.Original);
            draft.Break(set, CapabilityPayloads.RefAdvance(caps.Replica.Id, Position.Of([caps.Replica.Id, .. caps.Log.Frontier])));
        }),
        ("the entries of the ref-advance reach one another", draft =>
        {
            var (caps, set) = Guarded(draft, CapabilityType.Ours);
            draft.Break(set, CapabilityPayloads.RefAdvance(caps.Replica.Id, Position.Of([caps.Replica.Id, .. caps.Log.Frontier])));
        }),
        ("may not advance the capability reference", draft =>
        {
            var (caps, set) = Guarded(draft, CapabilityType.Original);
            draft.Break(set, CapabilityPayloads.RefAdvance(caps.Replica.Id, caps.Log.Frontier), draft.Other);
        }),

        ("a payload is nested at most 64 levels deep", draft => draft.Break(draft.Make(LogPayloads.Create("")), LogPayloads.Append(Enumerable.Range(0, 70).Aggregate((Literal)1, (inner, _) => new Literal.Array([inner]))))),
        ("a payload has at most 1048576 bytes of JSON text", draft => draft.Break(draft.Make(LogPayloads.Create("")), LogPayloads.Append(new Literal.Array([.. Enumerable.Repeat((Literal)1e20, 50_000)])))),
    ];

    private static MemoryReplica Set(Draft draft, SetOptions options) => draft.Make(SetPayloads.Create(options, forOriginals: draft.Random.Next(2) == 0));

    // Three elements, made by one insert.
    private static (MemoryReplica Runs, ContentHash Insert) Written(Draft draft, Literal.Map create)
    {
        var runs = draft.Make(create);
        return (runs, draft.Write(runs, runs.Replica.Object is ReplicatedText ? SequencePayloads.Insert(Start, "text", "abc") : SequencePayloads.Insert(Start, "items", new Literal.Array([1, 2, 3]))));
    }

    // What is required is the right to write.
    private static MemoryReplica Space(Draft draft, Func<Literal.Map, Literal.Map>? change = null, string? requires = null)
    {
        var options = new SpaceOptions { Seed = "", Creators = [draft.Key.PublicKey] };
        if (requires is not null) options = options with { Capabilities = new Dictionary<string, IReadOnlyList<string>> { ["write"] = [CapabilityType.CreatorManager] }, Requires = new Dictionary<string, string> { [requires] = "write" } };
        var create = SpacePayloads.Create(options);
        return draft.Make(change is null ? create : change(create));
    }

    private static (MemoryReplica Space, string Member) With(Draft draft, Literal.Map member, Func<Literal.Map, Literal.Map>? change = null)
    {
        var space = Space(draft, change);
        return (space, draft.Write(space, SpacePayloads.Member("one", member)).ToString());
    }

    private static Literal.Map Take(string counter, int most) => SpacePayloads.Transact([SpacePayloads.Condition(counter, "atLeast", $"{most}")], [(counter, CounterPayloads.Add(-1))], isReviewed: true);

    private static void Require(Draft draft, Func<string, Literal> condition)
    {
        var (space, counter) = With(draft, CounterPayloads.Create(""));
        draft.Break(space, SpacePayloads.Transact([condition(counter)], [(counter, CounterPayloads.Add(1))], isReviewed: false));
    }

    private static Literal.Map AnyOf(params Literal[] parts) => Literal.Map.Of(("anyOf", new Literal.Array([.. parts])));

    private static void Enrol(Draft draft, MemoryReplica space)
    {
        draft.Write(space, SpacePayloads.Op(SpacePayloads.Capabilities, CapabilityPayloads.AddIdentity(draft.Other.PublicKey)));
        draft.Write(space, SpacePayloads.Op(SpacePayloads.Capabilities, CapabilityPayloads.Grant(draft.Other.KeyId.ToString(), "write", Origins(space))));
    }

    private static IReadOnlyList<ContentHash> Origins(MemoryReplica space) => ((ReplicatedSpace)space.Replica.Object!).Capabilities!.View(space.Log.FrontierVersion).SurvivingOrigins("write");

    private static Literal.Map Capabilities(Draft draft, CapabilityType type) => CapabilityPayloads.Create(type, "", [draft.Key.PublicKey], new Dictionary<string, string[]> { ["write"] = [CapabilityType.CreatorManager] });

    // A set that says which version of its capability object counts: one with somebody enrolled who may write nothing.
    private static (MemoryReplica Capabilities, MemoryReplica Set) Guarded(Draft draft, CapabilityType type)
    {
        var caps = draft.Make(Capabilities(draft, type));
        draft.Write(caps, CapabilityPayloads.AddIdentity(draft.Other.PublicKey));
        var set = draft.Make(SetPayloads.Create(new SetOptions { Seed = "", Authority = Rules(caps.Replica.Id), SupportBarrierDelete = true, AcceptRedundantDelete = true }, forOriginals: !type.IsOurs));
        draft.Write(set, CapabilityPayloads.RefAdvance(caps.Replica.Id, caps.Log.Frontier));
        draft.Write(set, SetPayloads.Add("bread"));
        return (caps, set);
    }

    private static AuthorityRules Rules(ContentHash capabilities) => new(capabilities.ToString(), new Dictionary<string, string> { ["add"] = "write" }, [], RefAdvanceCreators: true);

    private static TreeAnchor Start => new(null, TreeSide.Right);

    private static Literal.Map Counters => SetPayloads.Create(new SetOptions { Seed = "", ContentType = CounterType.Id, AcceptUpdateForDeleted = true }, forOriginals: false);

    private static Dictionary<string, FieldRule> Named => new() { ["name"] = new("string", IsRequired: true) };
}
