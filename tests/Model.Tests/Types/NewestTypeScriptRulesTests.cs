using System.Text;
using System.Text.Json;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Model.Types.Capabilities;

namespace Hhs.Model.Tests.Types;

/// <summary>Compares our verdicts on each history and value with those of hhs3-ts v0.1.0, and of its commit d3c0937.</summary>
public sealed class NewestTypeScriptRulesTests
{
    private static readonly JsonElement Vectors = Vector.File("rules-of-today.json");

    // What differs but for text and signatures, which are the newest in all these histories.
    private static readonly RuleSet Before = RuleSet.Newest with
    {
        IsBesideVersionIfBesideATip = false, JudgesBarrierDeletesByVersion = false, HasCapabilitySlots = false, JudgesRefAdvances = false,
    };

    public static TheoryData<string> Histories => [.. Vectors.GetProperty("histories").EnumerateArray().Select(history => history.Text("name"))];

    [Theory, MemberData(nameof(Histories))]
    public void Entry_validity_and_query_results_match_the_test_vectors_of_the_newest_TypeScript_version(string name) =>
        Judge(name, RuleSet.Newest, "valid", "answer");

    [Theory, MemberData(nameof(Histories))]
    public void Entry_validity_and_query_results_match_the_test_vectors_of_TypeScript_commit_d3c0937(string name) =>
        Judge(name, Before, "validBefore", "before");

    [Theory, InlineData("v0.1.0-signed-roots.json", 1), InlineData("v0.1.0-histories.json", 22)]
    public void Random_histories_give_the_verdicts_frontiers_and_views_of_the_release(string file, int count)
    {
        var histories = Vector.File(file).GetProperty("histories");
        Assert.Equal(count, histories.GetArrayLength());
        Assert.All(histories.EnumerateArray(), history =>
        {
            var objects = Judge(history, RuleSet.Newest, "valid", "answer");
            foreach (var (name, log) in objects) Assert.Equal(PositionOf(history.GetProperty("frontier"), name), log.Frontier);
        });
    }

    [Fact]
    public void Values_are_accepted_and_hashed_as_in_the_release() => Assert.All(Vector.File("v0.1.0-literals.json").GetProperty("literals").EnumerateArray(), vector =>
    {
        bool isValid = LiteralReader.TryRead(Encoding.UTF8.GetBytes(vector.Text("text")), out var value, out _)
            && PayloadBounds.Check(value, RuleSet.Newest.DepthMax, RuleSet.Newest.RefusesLoneSurrogates) is null;
        // A string cannot hold a lone surrogate here. It is read as U+FFFD, so a node stores and sends only a value that the release accepts.
        if (vector.Text("text") is "\"\\ud800\"" or "\"\\udc00\\ud800\"")
        {
            Assert.Matches("^\"\uFFFD+\"$", Encoding.UTF8.GetString(JsonText.Write(value)));
            return;
        }
        Assert.Equal(vector.GetProperty("valid").GetBoolean(), isValid);
        if (!isValid) return;
        Assert.Equal(vector.Text("canonicalHex"), Convert.ToHexStringLower(CanonicalJson.Write(value, Spelling.Rfc8785)));
        Assert.Equal(vector.Text("rootEntryHash"), Entry.Make(value, Position.Empty, Spelling.Rfc8785).Hash.ToString());
    });

    [Fact]
    public void Weak_keys_verify_nothing_but_can_be_enrolled_as_in_the_release()
    {
        var file = Vector.File("v0.1.0-signatures.json");
        var caps = new JudgedLog(file.GetProperty("capabilities").GetProperty("createPayload").AsLiteral(), RuleSet.Newest, new()).Object;
        Assert.All(file.GetProperty("signatures").EnumerateArray(), vector =>
        {
            var key = new PublicKey("ed25519", Convert.FromHexString(vector.Text("keyHex")));
            bool verifies = key.TryVerify(Convert.FromHexString(vector.Text("messageHex")), Convert.FromHexString(vector.Text("signatureHex")), true, out _);
            Assert.Equal(vector.GetProperty("verifies").GetBoolean(), verifies);
            var verdict = caps.Check(vector.GetProperty("enrol").AsLiteral(), caps.Scope.Log.FrontierVersion);
            Assert.Equal(vector.GetProperty("enrolValid").GetBoolean(), verdict == Verdict.Valid);
        });
    }

    [Fact]
    public void The_objects_of_a_database_are_admitted_unread_and_recognized() => Assert.All(Vector.File("v0.1.0-database.json").GetProperty("objects").EnumerateArray(), vector =>
    {
        var replica = new MemoryReplica(ContentHash.Parse(vector.Text("id")));
        foreach (var stored in vector.GetProperty("entries").EnumerateArray())
        {
            Assert.True(Header.TryRead(stored.GetProperty("header").AsLiteral(), out var header, out _));
            Assert.True(Entry.TryMake(header, stored.GetProperty("payload").AsLiteral(), out var entry, out _));
            Assert.IsType<Judgement.Admitted>(replica.Admit(entry));
        }
        Assert.True(RdbTypes.Contains(Assert.IsType<OpaqueObject>(replica.Replica.Object).TypeId));
    });

    private static void Judge(string name, RuleSet rules, string valid, string answer)
    {
        var vector = Vectors.GetProperty("histories").EnumerateArray().Single(history => history.Text("name") == name);
        Judge(vector, rules with { Spelling = SpellingOf(vector) }, valid, answer);
    }

    private static Dictionary<string, JudgedLog> Judge(JsonElement vector, RuleSet rules, string valid, string answer)
    {
        var foreign = new ForeignObjects();
        var objects = new Dictionary<string, JudgedLog>();
        foreach (var made in vector.GetProperty("objects").EnumerateArray())
        {
            var log = new JudgedLog(made.GetProperty("createPayload").AsLiteral(), rules, foreign);
            Assert.Equal(made.Text("id"), log.Object.Id.ToString());
            objects.Add(made.Text("object"), log);
            foreign.Add(log.Object.Id, log.Object);
        }
        foreach (var entry in vector.GetProperty("entries").EnumerateArray())
        {
            bool expected = (entry.TryGetProperty(valid, out var said) ? said : entry.GetProperty("valid")).GetBoolean();
            string what = entry.TryGetProperty("name", out var named) ? named.GetString()! : entry.Text("hash");
            var verdict = objects[entry.Text("object")].Judge(entry);
            Assert.True(expected == (verdict == Verdict.Valid), $"{what}: {verdict}");
        }
        foreach (var query in vector.GetProperty("queries").EnumerateArray())
        {
            var expected = query.TryGetProperty(answer, out var said) ? said : query.GetProperty("answer");
            Assert.Equal(expected.AsLiteral(), objects[query.Text("object")].Answer(query));
        }
        return objects;
    }

    // The vectors were made by the newest rules with the text of d3c0937; others may have the newest text.
    private static Spelling SpellingOf(JsonElement history) => Enum.GetValues<Spelling>().First(spelling => history.GetProperty("entries").EnumerateArray().All(entry =>
        Entry.Make(entry.GetProperty("payload").AsLiteral(), PositionOf(entry, "preds"), spelling).Hash.ToString() == entry.Text("hash")));

    private static Position PositionOf(JsonElement vector, string name) => Position.Of([.. vector.Texts(name).Select(text => ContentHash.Parse(text))]);

    /// <summary>A log that takes what the newest original takes, whatever the rule set says of it.</summary>
    private sealed class JudgedLog : IPayloadSource
    {
        private readonly Dictionary<ContentHash, Literal.Map> _payloads = [];
        private readonly DagLog _log;

        public JudgedLog(Literal create, RuleSet rules, ForeignObjects foreign)
        {
            var entry = Entry.Make(create, Position.Empty, rules.Spelling);
            _payloads.Add(entry.Hash, (Literal.Map)create);
            var replica = Replica.Empty(entry.Hash, this, TypeRegistry.BuiltIn, foreign);
            replica.ChosenRules = rules;
            Assert.IsType<Judgement.Admitted>(replica.Admit(entry));
            (Object, _log) = (replica.Object!, replica.Log);
        }

        public ReplicatedObject Object { get; }

        public Position Frontier => _log.Frontier;

        public Literal.Map PayloadOf(ContentHash entry) => _payloads[entry];

        public Verdict Judge(JsonElement vector)
        {
            var entry = Entry.Make(vector.GetProperty("payload").AsLiteral(), PositionOf(vector, "preds"), Object.Scope.Rules.Spelling);
            Assert.Equal(vector.Text("hash"), entry.Hash.ToString());
            var verdict = Object.Check(entry.Payload, VersionOf(vector, "preds"));
            if (!vector.GetProperty("valid").GetBoolean()) return verdict;
            _payloads.Add(entry.Hash, (Literal.Map)entry.Payload);
            _log.Append(entry.Header, [.. Object.Describe((Literal.Map)entry.Payload, entry.Hash)]);
            return verdict;
        }

        public Literal Answer(JsonElement query)
        {
            var ask = query.GetProperty("ask");
            switch (query.Text("op"))
            {
                case "minimalCover": return Map(("result", Sorted(_log.MinimalCover(VersionOf(query, "p")).Tips.ToArray())));
                case "cover": return Map(("result", Sorted(_log.Cover(VersionOf(query, "from"), FilterOf(ask)))));
                case "concurrentCover":
                    return Map(("result", Sorted(Object.Scope.ConcurrentCover(VersionOf(query, "from"), VersionOf(query, "concurrentTo"), FilterOf(ask), null))));
                case "fork":
                    var fork = _log.Fork(VersionOf(query, "a"), VersionOf(query, "b"));
                    return Map(
                        ("commonFrontier", Sorted(fork.CommonFrontier.Tips.ToArray())), ("common", Sorted(fork.Common)),
                        ("forkA", Sorted(fork.ForkA)), ("forkB", Sorted(fork.ForkB)));
            }
            Assert.Equal("view", query.Text("op"));
            var (at, from) = (VersionOf(query, "at"), VersionOf(query, "from"));
            return Object is ReplicatedCapabilities caps ? AnswerOf(caps.View(at, from), ask) : AnswerOf((ReplicatedSet)Object, at, from, ask);
        }

        private Literal.Array Sorted(IEnumerable<int> entries) => Sorted(entries.Select(_log.HashOf));

        private static TagFilter FilterOf(JsonElement ask)
        {
            var asked = ask.GetProperty("filter");
            var filter = TagFilter.Any;
            foreach (var by in asked.EnumerateObject())
            {
                if (by.Name == "containsKeys") foreach (string key in asked.Texts(by.Name)) filter = filter.WithKey(key);
                else if (by.Name != "containsValues") throw new InvalidDataException(by.Name);
                else foreach (var key in by.Value.EnumerateObject()) foreach (string value in by.Value.Texts(key.Name)) filter = filter.With(new Tag(key.Name, value));
            }
            return filter;
        }

        private static Literal.Map AnswerOf(CapabilityView view, JsonElement ask) => Answers(ask, asked => asked.Name switch
        {
            "isIdentity" => Each(asked.Value, who => view.IsIdentity(who)),
            "capabilityExists" => Each(asked.Value, name => view.Exists(name)),
            "hasCapability" => Each(asked.Value.GetProperty("caps"), name => Each(asked.Value.GetProperty("who"), who => view.HasCapability(who, name))),
            _ => throw new InvalidDataException(asked.Name),
        });

        private Literal.Map AnswerOf(ReplicatedSet set, DagVersion at, DagVersion from, JsonElement ask) => Answers(ask, asked => asked.Name switch
        {
            "has" => Each(asked.Value, element => set.View(at, from).HasByTagValue(element)),
            "authorized" => Each(asked.Value, entry => set.View(at, from).Counts(_log.TryIndex(ContentHash.Parse(entry), out int number) ? number : -1)),
            "refVersion" => Sorted(set.Authority!.RefVersion(at, from)),
            "nested" => Map([.. asked.Value.EnumerateObject().Select(child => (child.Name, (Literal)AnswerOf(ChildOf(set, child.Name), at, from, child.Value)))]),
            _ => throw new InvalidDataException(asked.Name),
        });

        private static ReplicatedSet ChildOf(ReplicatedSet set, string id) =>
            set.TryGetChild(ContentHash.Parse(id), out var child) ? (ReplicatedSet)child : throw new InvalidDataException($"no nested set {id}");

        private static Literal.Map Answers(JsonElement ask, Func<JsonProperty, Literal> answer) => Map([.. ask.EnumerateObject().Select(asked => (asked.Name, answer(asked)))]);

        private static Literal.Map Each(JsonElement names, Func<string, Literal> answer) => Map([.. names.EnumerateArray().Select(name => (name.GetString()!, answer(name.GetString()!)))]);

        private static Literal.Map Map(params (string, Literal)[] entries) => Literal.Map.FromPairs([.. entries.Select(entry => KeyValuePair.Create(entry.Item1, entry.Item2))]);

        private static Literal.Array Sorted(IEnumerable<ContentHash> hashes) => new([.. hashes.Select(hash => hash.ToString()).Order(StringComparer.Ordinal).Select(text => (Literal)text)]);

        private DagVersion VersionOf(JsonElement vector, string name) => _log.TryVersion(PositionOf(vector, name), out var version) ? version : throw new InvalidDataException(name);
    }
}
