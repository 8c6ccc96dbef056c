using System.Diagnostics.CodeAnalysis;
using Akka.Actor;
using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Actors.Settings;
using Hhs.Actors.Spaces;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Json;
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
using Hhs.Model.Types.Space;
using Hhs.Model.Types.Text;
using Hhs.Replicas;

namespace Hhs.Actors.Tests.Objects;

/// <summary>More was written side by side than an entry may name. Whoever writes next names a part of it, and what is shown is the same.</summary>
public sealed class ManyTipsTests
{
    private static readonly SecretKey Creator = SecretKey.Generate(new Seeded(1));
    private static readonly SecretKey[] People = [.. Enumerable.Range(2, 4).Select(seed => SecretKey.Generate(new Seeded(seed)))];

    private sealed class Seeded(int seed) : IRandomSource
    {
        private readonly Random _random = new(seed);

        public void Fill(Span<byte> bytes) => _random.NextBytes(bytes);
    }

    /// <summary>A type: how an object of it is made, what people do, and what they see.</summary>
    private sealed record Kind(Literal.Map Create, Func<Random, ReplicatedObject, DagVersion, IObjectCommand?> Do, Func<ReplicatedObject, DagVersion, object> Show);

    private sealed class Foreign(ReplicatedObject? caps) : IForeignObjects
    {
        public bool TryGet(ContentHash id, [NotNullWhen(true)] out ReplicatedObject? obj) => (obj = caps?.Id == id ? caps : null) is not null;
    }

    private sealed class Copy
    {
        private readonly MemoryJournal _journal = new();
        private readonly ContentHash _id;

        public Copy(Literal.Map create, int tipsMax, int seed, ReplicatedObject? caps = null)
        {
            var first = Entry.Make(create, Position.Empty);
            _id = first.Hash;
            var payloads = new PayloadStore(_id, _journal, 1 << 20);
            Local = new(ReplicaStorage.Load(_id, _journal, payloads, TypeRegistry.BuiltIn, new Foreign(caps), new Seeded(seed)), payloads, tipsMax);
            Take([first]);
        }

        public LocalObject Local { get; }

        public ReplicatedObject Object => Local.Replica.Object!;

        public DagLog Log => Local.Replica.Log;

        public void Take(IReadOnlyList<Entry> entries)
        {
            Assert.Empty(Local.Judge(entries).Refused);
            Store();
        }

        public Reject? Write(IObjectCommand command)
        {
            var written = Local.Write([command], Creator);
            Store();
            return written.Refused?.Why;
        }

        public IReadOnlyList<Entry> Entries => Local.ReadLog(new(1, int.MaxValue)).Entries;

        private void Store()
        {
            var entries = Local.TakeUnstored();
            if (entries.Count == 0) return;
            _journal.Append([new ObjectBatch(_id, entries)]);
            Local.MarkStored(entries);
        }
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_entry_of_an_earlier_release_with_too_many_predecessors_is_accepted_and_synced()
    {
        var create = Entry.Make(CounterPayloads.Create("x"), Position.Empty);
        Entry[] beside = [.. Enumerable.Range(0, Limits.PrevEntryHashesMax + 1).Select(i => Entry.Make(CounterPayloads.Add(i + 1), Position.Of(create.Hash)))];
        var wide = Entry.Make(CounterPayloads.Add(1), Position.Of([.. beside.Select(entry => entry.Hash)]));
        await using var one = await HhsNode.StartAsync(new HhsSettings { Listen = [new Uri("ws://127.0.0.1:0")] });
        var taken = await one.System.ActorSelection("/user/hhs").Ask(new ObjectsProtocol.ToObject(create.Hash, new ObjectProtocol.Take([create, .. beside, wide])), Hang.Wait);
        Assert.Equal(wide.Hash, Assert.IsType<ObjectProtocol.Applied>(taken).Entry);
        var counter = await one.OpenAsync<CounterHandle>(create.Hash);
        await counter.IncrementAsync(10);
        await using var other = await HhsNode.StartAsync(new HhsSettings { Peers = [one.Address()] });
        var copy = await other.FollowAsync<CounterHandle>(create.Hash);
        await copy.Object.WhenSyncedAsync(TestContext.Current.CancellationToken);
        Assert.Equal(await counter.ValueAsync(), await copy.ValueAsync());
        Assert.All(await one.Peers.ListAsync(), peer => Assert.Null(peer.Note));
    }

    [Theory]
    [InlineData("counter")]
    [InlineData("growset")]
    [InlineData("log")]
    [InlineData("register")]
    [InlineData("record")]
    [InlineData("set")]
    [InlineData("original set")]
    [InlineData("sequence")]
    [InlineData("text")]
    [InlineData("guarded text")]
    [InlineData("guarded register")]
    [InlineData("guarded original set")]
    [InlineData("capabilities")]
    [InlineData("original capabilities")]
    [InlineData("space")]
    [Trait("Category", "Long"), Trait("Category", "Release")]
    public void A_write_based_on_only_some_concurrent_branches_gives_the_same_state_as_one_based_on_all_of_them(string type)
    {
        int wide = 0;
        for (int seed = 0; seed < 25; seed++)
        {
            var random = new Random(seed);
            var caps = type.StartsWith("guarded", StringComparison.Ordinal) ? new Copy(CapabilitiesOf(ours: type.Contains("original", StringComparison.Ordinal) is false), int.MaxValue, seed) : null;
            caps?.Write(new CapabilityMessages.AddIdentity(People[0].PublicKey));
            var kind = KindOf(type, caps?.Object);
            var (all, few) = (new Copy(kind.Create, int.MaxValue, seed, caps?.Object), new Copy(kind.Create, 3, seed + 1000, caps?.Object));
            // Others write side by side, and hear of one another now and then.
            Copy[] people = [.. Enumerable.Range(0, 7).Select(person => new Copy(kind.Create, int.MaxValue, (100 * seed) + person, caps?.Object))];
            for (int i = 0; i < 20; i++)
            {
                var person = people[i % people.Length];
                if (random.Next(6) == 0) person.Take(people[random.Next(people.Length)].Entries);
                if (kind.Do(random, person.Object, person.Log.FrontierVersion) is { } command) person.Write(command);
            }
            foreach (var copy in new[] { all, few }) foreach (var person in people) copy.Take(person.Entries);
            for (int i = 0; i < 6; i++)
            {
                wide += few.Log.Frontier.Count > 3 ? 1 : 0;
                // Entries have other names there, so what names some is made twice.
                int same = random.Next(), before = few.Log.Count;
                if (kind.Do(new(same), all.Object, all.Log.FrontierVersion) is not { } command || kind.Do(new(same), few.Object, few.Log.FrontierVersion) is not { } again) continue;
                Reject? one = all.Write(command), other = few.Write(again);
                Assert.True(one is null == other is null, $"{type}, seed {seed}: {command}: '{one}', '{other}'");
                for (int entry = before; entry < few.Log.Count; entry++) Assert.InRange(few.Log.PrevOf(entry).Length, 1, 3);
                string shown = Text(kind.Show(all.Object, all.Log.FrontierVersion)), found = Text(kind.Show(few.Object, few.Log.FrontierVersion));
                Assert.True(shown == found, $"{type}, seed {seed}, {i}: {command}\n{shown}\n{found}");
            }
        }
        Assert.InRange(wide, 25, int.MaxValue);
    }

    private static string Text(object shown) => System.Text.Json.JsonSerializer.Serialize(shown);

    private static Literal.Map CapabilitiesOf(bool ours) => CapabilityPayloads.Create(ours ? CapabilityType.Ours : CapabilityType.Original, "team", [Creator.PublicKey],
        new Dictionary<string, string[]> { ["write"] = ["creator"], ["lead"] = ["write"] });

    private static Kind KindOf(string type, ReplicatedObject? caps)
    {
        var rules = caps is null ? null : new AuthorityRules(caps.Id.ToString(), new Dictionary<string, string> { [type.Split(' ')[^1] switch { "text" => "insert", "register" => "set", _ => "add" }] = "write" }, [], RefAdvanceCreators: true);
        var advance = (Random random) => caps is not null && random.Next(4) == 0 ? new CapabilityMessages.AdvanceReference() : null;
        Literal.Map Guarded(Literal.Map create) => rules is null ? create : rules.WriteTo(create);
        switch (type)
        {
            case "counter":
                return new(CounterPayloads.Create("x"), (r, _, _) => new CounterMessages.Increment(r.Next(1, 9)), (o, at) => ((ReplicatedCounter)o).View(at).Total.ToString());
            case "growset":
                return new(GrowSetPayloads.Create("x"), (r, _, _) => new GrowSetMessages.Add(r.Next(9)), (o, at) => ((ReplicatedGrowSet)o).View(at).ElementHashes());
            case "log":
                return new(LogPayloads.Create("x"), (r, _, _) => new LogMessages.Append(r.Next(9)), (o, at) => ((IReadOnlyList<LogRecord>)new LogMessages.GetRecords(0, int.MaxValue).Answer(o, at)).Select(one => one.Value.ToString()).Order());
            case "register" or "guarded register":
                return new(Guarded(RegisterPayloads.Create("x")), (r, _, _) => advance(r) ?? (IObjectCommand)(r.Next(5) == 0 ? new RegisterMessages.Clear() : new RegisterMessages.Set(r.Next(9))),
                    (o, at) => ((ReplicatedRegister)o).View(at).Candidates.Select(c => $"{c.Value}").Order());
            case "record":
                return new(RecordPayloads.Create("x"), DoInRecord, (o, at) => ShowRecord((ReplicatedRecord)o, at));
            case "set":
                return new(SetPayloads.Create(new() { Seed = "x", AcceptRedundantDelete = true }, forOriginals: false), DoInSet, (o, at) => ((SetContents)new SetMessages.Contents().Answer(o, at)).Hash);
            case "original set" or "guarded original set":
                return new(SetPayloads.Create(new() { Seed = "x", AcceptRedundantDelete = true, SupportBarrierDelete = true, Authority = rules }), (r, o, at) => advance(r) ?? DoInSet(r, o, at),
                    (o, at) => ((SetContents)new SetMessages.Contents().Answer(o, at)).Hash);
            case "sequence":
                return new(SequencePayloads.Create("x"), DoInSequence, (o, at) => ((ReplicatedSequence)o).View(at).Items().Select(item => $"{item}"));
            case "text" or "guarded text":
                return new(Guarded(TextPayloads.Create("x")), (r, o, at) => advance(r) ?? DoInText(r, o, at), (o, at) => ((ReplicatedText)o).View(at).Text);
            case "capabilities" or "original capabilities":
                return new(CapabilitiesOf(ours: type == "capabilities"), DoInCapabilities, (o, at) => ShowCapabilities((CapabilityContents)new CapabilityMessages.Contents().Answer(o, at)));
            case "space":
                return new(SpacePayloads.Create(new() { Seed = "x", Creators = [Creator.PublicKey] }), DoInSpace, (o, at) => ShowSpace((ReplicatedSpace)o, at));
            default:
                throw new ArgumentException(type);
        }
    }

    private static IObjectCommand DoInSet(Random random, ReplicatedObject set, DagVersion at)
    {
        Literal element = random.Next(4);
        return random.Next(2) == 0 ? new SetMessages.Add(element) : new SetMessages.Remove(CanonicalJson.Hash(element), ReplicatedSet.In(set)!.Create.SupportBarrierDelete && random.Next(3) == 0);
    }

    private static IObjectCommand? DoInText(Random random, ReplicatedObject target, DagVersion at)
    {
        var view = ((ReplicatedText)target).View(at);
        if (view.Count < 3 || random.Next(3) > 0) return new TextMessages.Insert(random.Next(view.Count + 1), $"{(char)('a' + random.Next(26))}{random.Next(9)}");
        int from = random.Next(view.Count - 1);
        return new ObjectMessages.Operation(TextPayloads.Delete(view, from, random.Next(1, view.Count - from))[0]);
    }

    private static IObjectCommand? DoInSequence(Random random, ReplicatedObject target, DagVersion at)
    {
        var view = ((ReplicatedSequence)target).View(at);
        if (view.Count < 3 || random.Next(3) == 0) return new SequenceMessages.Insert(random.Next(view.Count + 1), random.Next(99));
        if (random.Next(2) == 0) return new SequenceMessages.Move(random.Next(view.Count), random.Next(view.Count + 1));
        int from = random.Next(view.Count - 1);
        return new ObjectMessages.Operation(SequencePayloads.Delete(view, from, random.Next(1, view.Count - from))[0]);
    }

    private static IObjectCommand? DoInRecord(Random random, ReplicatedObject target, DagVersion at)
    {
        string field = $"{(char)('a' + random.Next(3))}";
        if (((ReplicatedRecord)target).View(at).Child(field) is ReplicatedText text && random.Next(4) > 0) return DoInText(random, text, at) is { } inner ? new ObjectMessages.Update(text.Id, inner) : null;
        return random.Next(6) switch
        {
            0 => new RecordMessages.Remove(field),
            1 => new RecordMessages.Add(field, TextPayloads.Create("nested")),
            2 => new RecordMessages.Set((field, random.Next(9)), ("z", random.Next(9))),
            _ => new RecordMessages.Set((field, random.Next(9))),
        };
    }

    private static object ShowRecord(ReplicatedRecord record, DagVersion at) => ((IReadOnlyList<RecordField>)new RecordMessages.GetFields().Answer(record, at))
        .Select(field => $"{field.Name}: {string.Join(" or ", field.Candidates.Select(c => c.Child is null ? $"{c.Value}" : record.TryGetChild(c.Child.Value, out var text) ? ((ReplicatedText)text).View(at).Text : "none").Order())}");

    private static IObjectCommand? DoInCapabilities(Random random, ReplicatedObject target, DagVersion at)
    {
        var person = People[random.Next(People.Length)].PublicKey;
        string cap = random.Next(3) switch { 0 => "write", 1 => "lead", _ => "extra" };
        return random.Next(7) switch
        {
            0 or 1 => new CapabilityMessages.AddIdentity(person),
            2 => new CapabilityMessages.CreateCap("extra", ["lead"]),
            3 => new CapabilityMessages.DeleteCap("extra"),
            4 => new CapabilityMessages.Revoke(person.KeyId, cap),
            _ => new CapabilityMessages.Grant(person.KeyId, cap),
        };
    }

    // Creators are known without being made so.
    private static CapabilityContents ShowCapabilities(CapabilityContents shown) => shown with { Identities = [.. shown.Identities.Except(shown.Creators)] };

    private static IObjectCommand? DoInSpace(Random random, ReplicatedObject target, DagVersion at)
    {
        var members = ((ReplicatedSpace)target).Settle(at).Members;
        if (members.Count == 0) return new SpaceMessages.Write(SpacePayloads.Member("votes", CounterPayloads.Create("votes")));
        if (members.Count == 1) return new SpaceMessages.Write(SpacePayloads.Member("title", RegisterPayloads.Create("title")));
        var (votes, title) = (members[0].Id.ToString(), members[1].Id.ToString());
        var (set, add) = (RegisterPayloads.Set(random.Next(9)), CounterPayloads.Add(random.Next(1, 9)));
        return random.Next(6) switch
        {
            0 => new SpaceMessages.Write(SpacePayloads.Seal),
            1 or 2 => new SpaceMessages.Write(SpacePayloads.Transact([SpacePayloads.Condition(votes, "atLeast", "1")], [(votes, CounterPayloads.Add(-1)), (title, set)], isReviewed: false)),
            3 => new SpaceMessages.Write(SpacePayloads.Op(title, set)),
            _ => new SpaceMessages.Write(SpacePayloads.Op(votes, add)),
        };
    }

    private static object ShowSpace(ReplicatedSpace space, DagVersion at)
    {
        var shown = (SpaceSnapshot)new SpaceMessages.Read([]).Answer(space, at);
        return shown.Members.Select(member => member is CounterMember votes ? $"{shown.ValueOf(votes)}" : $"{shown.ValueOf((RegisterMember)member)}");
    }
}
