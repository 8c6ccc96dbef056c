using Hhs.Actors.Objects;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Model.Types.Counter;
using Hhs.Model.Types.GrowSet;
using Hhs.Model.Types.Log;
using Hhs.Model.Types.Record;
using Hhs.Model.Types.Register;
using Hhs.Model.Types.Sequence;
using Hhs.Model.Types.Set;
using Hhs.Model.Types.Text;
using Hhs.Replicas;

namespace Hhs.Actors.Tests.Objects;

/// <summary>Two people do the same at the same time, and a third, who has seen only one of them, does something about it.</summary>
public sealed class EqualOperationsTests
{
    private static readonly SecretKey Ann = SecretKey.Generate(SystemRandom.Instance), Bob = SecretKey.Generate(SystemRandom.Instance), Cid = SecretKey.Generate(SystemRandom.Instance);

    /// <summary>What two do, what the third does then, and what everybody sees in the end.</summary>
    private sealed record Case(Literal.Map Create, IReadOnlyList<Literal.Map> Before, Func<Log, IObjectCommand> Twice, Func<Log, IObjectCommand> Third, Func<Log, string> Shown, string Expected);

    private static readonly Literal.Map Register = RegisterPayloads.Create("r"), Record = RecordPayloads.Create("r"), List = SequencePayloads.Create("s"), Prose = TextPayloads.Create("t"),
        Set = SetPayloads.Create(new() { Seed = "s" }, forOriginals: false);

    // An insert at the beginning of an empty list or text, whoever makes it.
    private static readonly Literal.Map Items = Literal.Map.Of(("action", "insert"), ("side", "R"), ("items", new Literal.Array("a", "b", "c")));
    private static readonly Literal.Map Letters = Literal.Map.Of(("action", "insert"), ("side", "R"), ("text", "abc"));

    private static readonly Dictionary<string, Case> Cases = new(StringComparer.Ordinal)
    {
        ["counter: add"] = new(CounterPayloads.Create("c"), [], _ => new CounterMessages.Increment(1), _ => new CounterMessages.Increment(-1),
            log => $"{log.Object<ReplicatedCounter>().View(log.Now).Total}", "1"),
        ["growset: add"] = new(GrowSetPayloads.Create("g"), [], _ => new GrowSetMessages.Add("x"), _ => new GrowSetMessages.Add("y"),
            log => Sorted(log.Object<ReplicatedGrowSet>().View(log.Now).Elements()), "x y"),
        ["log: append"] = new(LogPayloads.Create("l"), [], _ => new LogMessages.Append("x"), _ => new LogMessages.Append("y"),
            log => Sorted(log.Object<ReplicatedLog>().View(log.Now).All().Select(record => record.Value)), "x x y"),
        ["register: set"] = new(Register, [], _ => new RegisterMessages.Set("open"), _ => new RegisterMessages.Set("closed"), Candidates, "closed open, in conflict"),
        ["register: set, agreed on"] = new(Register, [], _ => new RegisterMessages.Set("open"), _ => new RegisterMessages.Set("open"), Candidates, "open open"),
        ["register: clear"] = new(Register, [RegisterPayloads.Set("old")], _ => new RegisterMessages.Clear(), _ => new RegisterMessages.Set("new"), Candidates, "- new, in conflict"),
        ["record: set"] = new(Record, [], _ => new RecordMessages.Set(("f", "open")), _ => new RecordMessages.Set(("f", "closed")), Field, "closed open, in conflict"),
        ["record: remove"] = new(Record, [RecordPayloads.Set(("f", "old"))], _ => new RecordMessages.Remove("f"), _ => new RecordMessages.Set(("f", "new")), Field, "- new, in conflict"),
        ["record: add"] = new(Record, [], _ => new RecordMessages.Add("f", CounterPayloads.Create("c")), _ => new RecordMessages.Remove("f"), Field, "(object) -, in conflict"),
        ["record: update of a nested object"] = new(Record, [RecordPayloads.Add("f", Register)], log => new ObjectMessages.Update(log.Last, new RegisterMessages.Set("open")),
            log => new ObjectMessages.Update(log.Entries[1], new RegisterMessages.Set("closed")), log => Text(log.Object<ReplicatedRecord>().View(log.Now).Child("f"), log.Now), "closed open, in conflict"),
        // The original's set has no room for a nonce. What is done to an object of ours in it has.
        ["original's set: update of a nested object"] = new(SetPayloads.Create(new() { Seed = "s", ContentType = RegisterType.Id }), [SetPayloads.Add(Register)],
            log => new ObjectMessages.Update(log.Last, new RegisterMessages.Set("open")), log => new ObjectMessages.Update(log.Entries[1], new RegisterMessages.Set("closed")),
            ChildOf, "closed open, in conflict"),
        ["list: insert"] = new(List, [], _ => new SequenceMessages.Insert(0, "x"), Delete, ItemsOf, "x"),
        ["list: delete"] = new(List, [Items], Delete, _ => new SequenceMessages.Insert(0, "x"), ItemsOf, "xbc"),
        ["list: move"] = new(List, [Items], _ => new SequenceMessages.Move(0, 3), _ => new SequenceMessages.Move(2, 0), log => $"{ItemsOf(log).Length}{Disputed(log)}", "3, in conflict"),
        ["list: move, agreed on"] = new(List, [Items], _ => new SequenceMessages.Move(0, 3), _ => new SequenceMessages.Insert(0, "x"), log => $"{ItemsOf(log)}{Disputed(log)}", "xbca"),
        ["set: add"] = new(Set, [], _ => new SetMessages.Add("bread"), _ => new SetMessages.Remove(CanonicalJson.Hash("bread")), ElementsOf, "bread"),
        ["set: delete"] = new(Set, [SetPayloads.Add("bread")], _ => new SetMessages.Remove(CanonicalJson.Hash("bread")), _ => new SetMessages.Add("bread"), ElementsOf, "bread"),
        ["set: update of a nested object"] = new(SetPayloads.Create(new() { Seed = "s", ContentType = RegisterType.Id }, forOriginals: false), [SetPayloads.Add(Register)],
            log => new SetMessages.Update(log.Last, new RegisterMessages.Set("open")), log => new SetMessages.Update(log.Entries[1], new RegisterMessages.Set("closed")), ChildOf, "closed open, in conflict"),
        ["text: insert"] = new(Prose, [], _ => new TextMessages.Insert(0, "x"), Delete, TextOf, "x"),
        ["text: delete"] = new(Prose, [Letters], Delete, _ => new TextMessages.Insert(0, "x"), TextOf, "xbc"),
    };

    public static TheoryData<string> What => [.. Cases.Keys];

    [Theory, MemberData(nameof(What))]
    public void Overriding_one_of_two_equal_concurrent_operations_keeps_the_other(string what)
    {
        var each = Cases[what];
        var log = new Log(each.Create);
        foreach (var payload in each.Before) log.Admit(Entry.Make(payload, log.Frontier));
        var at = log.Frontier;
        var twice = each.Twice(log);
        ContentHash one = log.Write(Ann, twice, at), other = log.Write(Bob, twice, at);
        Assert.NotEqual(one, other);
        log.Write(Cid, each.Third(log), Position.Of(one));
        Assert.Equal(each.Expected, each.Shown(log));
    }

    [Fact]
    public void Two_equal_concurrent_writes_in_a_transaction_space_are_stored_as_distinct_entries()
    {
        var log = new Log(SpacePayloads.Create(new() { Seed = "s", Creators = [Ann.PublicKey] }));
        var member = log.Write(Ann, new SpaceMessages.Write(SpacePayloads.Member("m", Register)), log.Frontier);
        var write = new SpaceMessages.Write(SpacePayloads.Op(member.ToString(), RegisterPayloads.Set("open")));
        Assert.NotEqual(log.Write(Ann, write, Position.Of(member)), log.Write(Ann, write, Position.Of(member)));
    }

    // Of what a delete names, the first element: known once there is one.
    private static ObjectMessages.Operation Delete(Log log)
    {
        var at = log.VersionOf(log.Entries[1]);
        return new(SequencePayloads.Delete([(log.Replica.Object is ReplicatedText text ? (RunView)text.View(at) : log.Object<ReplicatedSequence>().View(at)).ElementAt(0)])[0]);
    }

    private static string Candidates(Log log) => Text(log.Replica.Object, log.Now);

    private static string Text(ReplicatedObject? register, DagVersion now) =>
        Text(((ReplicatedRegister)register!).View(now).Candidates) + (((ReplicatedRegister)register).Conflicts(now, now).Count > 0 ? ", in conflict" : "");

    private static string Text(IEnumerable<ConflictCandidate> candidates) => Sorted(candidates.Select(c => c.Child is not null ? "(object)" : c.Value ?? "-"));

    private static string Field(Log log) => Text(log.Object<ReplicatedRecord>().View(log.Now).Candidates("f")) + Disputed(log);

    private static string Disputed(Log log) => log.Object<IConflictView>().Conflicts(log.Now, log.Now).Count > 0 ? ", in conflict" : "";

    private static string ItemsOf(Log log) => string.Concat(log.Object<ReplicatedSequence>().View(log.Now).Items().Cast<Literal.String>().Select(item => item.Value));

    private static string ElementsOf(Log log) => Sorted(ReplicatedSet.In(log.Replica.Object)!.View(log.Now).Elements());

    private static string ChildOf(Log log) => Text(ReplicatedSet.In(log.Replica.Object)!.TryGetChild(log.Entries[1], out var child) ? child : null, log.Now);

    private static string TextOf(Log log) => log.Object<ReplicatedText>().View(log.Now).Text;

    private static string Sorted(IEnumerable<Literal> texts) => string.Join(' ', texts.Cast<Literal.String>().Select(text => text.Value).Order(StringComparer.Ordinal));

    /// <summary>The log of an object that everybody writes to by commands, as nodes do, on whatever version they have seen.</summary>
    private sealed class Log : IPayloadSource
    {
        private readonly Dictionary<ContentHash, Literal.Map> _payloads = [];

        public Log(Literal.Map create)
        {
            var entry = Entry.Make(create, Position.Empty);
            Replica = Replica.Reopen(entry.Hash, [], this, TypeRegistry.BuiltIn, null, SystemRandom.Instance);
            Admit(entry);
        }

        public Replica Replica { get; }

        public List<ContentHash> Entries { get; } = [];

        public ContentHash Last => Entries[^1];

        public Position Frontier => Replica.Log.Frontier;

        public DagVersion Now => Replica.Log.FrontierVersion;

        public T Object<T>() => (T)(object)Replica.Object!;

        public Literal.Map PayloadOf(ContentHash entry) => _payloads[entry];

        public DagVersion VersionOf(ContentHash entry) => Replica.Log.TryVersion(Position.Of(entry), out var version) ? version : throw new ArgumentException("no such entry", nameof(entry));

        public ContentHash Write(SecretKey who, IObjectCommand command, Position at)
        {
            Assert.True(Replica.Log.TryVersion(at, out var version));
            var payload = command.Build(Replica.Object!, version, who, out var why);
            Assert.True(payload is not null, why.Detail);
            return Admit(Entry.Make(payload, at));
        }

        public ContentHash Admit(Entry entry)
        {
            var judgement = Replica.Admit(entry);
            Assert.True(judgement is Judgement.Admitted, judgement.ToString());
            _payloads.Add(entry.Hash, (Literal.Map)entry.Payload);
            Entries.Add(entry.Hash);
            return entry.Hash;
        }
    }
}
