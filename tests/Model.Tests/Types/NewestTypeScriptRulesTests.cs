using System.Text.Json;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Model.Types.Capabilities;

namespace Hhs.Model.Tests.Types;

/// <summary>rules-of-today.json: what the newest original says of each history, and what the one at d3c0937 said.</summary>
public sealed class NewestTypeScriptRulesTests
{
    private static readonly JsonElement Vectors = Vector.File("rules-of-today.json");

    // What differs but for text and signatures, which are the newest in all these histories.
    private static readonly RuleSet Before = RuleSet.Of662b96b with
    {
        IsBesideVersionIfBesideATip = false, JudgesBarrierDeletesByVersion = false, HasCapabilitySlots = false, JudgesRefAdvances = false,
    };

    public static TheoryData<string> Histories => [.. Vectors.GetProperty("histories").EnumerateArray().Select(history => history.Text("name"))];

    [Theory, MemberData(nameof(Histories))]
    public void Entry_validity_and_query_results_match_the_test_vectors_of_the_newest_TypeScript_version(string name) =>
        Judge(name, RuleSet.Of662b96b, "valid", "answer");

    [Theory, MemberData(nameof(Histories))]
    public void Entry_validity_and_query_results_match_the_test_vectors_of_TypeScript_commit_d3c0937(string name) =>
        Judge(name, Before, "validBefore", "before");

    private static void Judge(string name, RuleSet rules, string valid, string answer)
    {
        var vector = Vectors.GetProperty("histories").EnumerateArray().Single(history => history.Text("name") == name);
        rules = rules with { Spelling = SpellingOf(vector) };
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
            var (from, ask) = (VersionOf(query, "from"), query.GetProperty("ask"));
            if (query.Text("op") == "concurrentCover") return Map(("result", Sorted(Cover(from, VersionOf(query, "concurrentTo"), ask.GetProperty("filter")))));
            Assert.Equal("view", query.Text("op"));
            var at = VersionOf(query, "at");
            return Object is ReplicatedCapabilities caps ? AnswerOf(caps.View(at, from), ask) : AnswerOf((ReplicatedSet)Object, at, from, ask);
        }

        private IEnumerable<ContentHash> Cover(DagVersion from, DagVersion concurrentTo, JsonElement asked)
        {
            var filter = TagFilter.Any;
            foreach (var by in asked.EnumerateObject())
            {
                if (by.Name == "containsKeys") foreach (string key in asked.Texts(by.Name)) filter = filter.WithKey(key);
                else if (by.Name != "containsValues") throw new InvalidDataException(by.Name);
                else foreach (var key in by.Value.EnumerateObject()) foreach (string value in by.Value.Texts(key.Name)) filter = filter.With(new Tag(key.Name, value));
            }
            return Object.Scope.ConcurrentCover(from, concurrentTo, filter, null).Select(_log.HashOf);
        }

        private static Literal.Map AnswerOf(CapabilityView view, JsonElement ask) => Answers(ask, asked => asked.Name switch
        {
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
