using System.Text;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Model.Tests.Types.Space.Laws;
using Hhs.Model.Types;
using Hhs.Model.Types.Capabilities;
using Hhs.Model.Types.Counter;
using Hhs.Model.Types.GrowSet;
using Hhs.Model.Types.Log;
using Hhs.Model.Types.Members;
using Hhs.Model.Types.Record;
using Hhs.Model.Types.Register;
using Hhs.Model.Types.Sequence;
using Hhs.Model.Types.Space;
using Hhs.Model.Types.Text;

namespace Hhs.Model.Tests.States.Oracle;

/// <summary>What the oracle lists is what the views show: it says nothing of states that people do not see.</summary>
public sealed class OracleViewTests
{
    public static TheoryData<string> Kinds => [.. StateHistories.Kinds];

    [Theory, MemberData(nameof(Kinds))]
    public void Snapshots_of_the_reference_implementation_contain_the_same_data_as_the_views(string kind)
    {
        for (int seed = 100; seed < 106; seed++)
        {
            var history = StateHistories.Make(kind, seed);
            var replica = history.Open();
            var (oracle, random) = (new OracleHistory(history.Entries, replica.Replica.Object!), new Random(seed));
            for (int i = 0; i < 3; i++)
            {
                var at = i == 0 ? replica.Log.FrontierVersion : StateHistories.RandomVersion(replica.Log, random);
                var head = oracle.HeadAt(replica.Log.PositionOf(at));
                var shown = new Dictionary<string, string>();
                Show(replica.Replica.Object!, at, "", shown);
                foreach (string name in shown.Keys.Union(head.Collections.Keys).Where(n => !n.EndsWith("authority", StringComparison.Ordinal)))
                {
                    string listed = head.Collections.TryGetValue(name, out var items) ? Text(name, items) : "";
                    // Of counters in a space the views have the total alone.
                    if (kind.StartsWith("space", StringComparison.Ordinal) && name.EndsWith("sums", StringComparison.Ordinal)) listed = listed.Split(',')[0];
                    if (shown.GetValueOrDefault(name, "") != listed) Assert.Fail($"{name}: {listed}\nbut shown is {shown.GetValueOrDefault(name)}\n{history.Story()}");
                }
            }
        }
    }

    private static string Text(string name, List<OracleItem> items)
    {
        var sorted = items[0].Key is null ? items : [.. items.OrderBy(i => i.Key!, OracleTree.ByBytes)];
        return name.Split('/')[^1] switch
        {
            "elements" => Lines(items.Select(i => ContentHash.FromDigest(i.Key)).Order()),
            "fields" or "value" => Lines(items.Select(i => $"{Encoding.UTF8.GetString(i.Key!)}={Lines(OracleTypes.Items(i.Value).Select(c => OracleTypes.Items(c)).Select(c => $"{c[0]}{(c.Length > 2 ? c[2] : null)}"))}").Order(StringComparer.Ordinal)),
            "records" => Lines(sorted.Select(i => OracleTypes.Items(i.Value)[1])),
            "runs" => string.Concat(items.Select(i => ((Literal.String)OracleTypes.Items(i.Value)[2]).Value)),
            "capabilities" => Lines(sorted.Select(i => $"{Encoding.UTF8.GetString(i.Key!)} {i.Value}")),
            "holders" => Lines(sorted.Select(i => Encoding.UTF8.GetString(i.Key!).Replace('\0', ' '))),
            "identities" => Lines(sorted.Select(i => Encoding.UTF8.GetString(i.Key!))),
            "sums" => Lines(sorted.Select(i => $"{Encoding.UTF8.GetString(i.Key!)}={((Literal.String)i.Value).Value}")),
            _ => Lines(items.Select(i => i.Value)),
        };
    }

    private static string Lines<T>(IEnumerable<T> lines) => string.Join(", ", lines);

    private static void Show(ReplicatedObject obj, DagVersion at, string prefix, Dictionary<string, string> into)
    {
        switch (obj)
        {
            case ReplicatedGrowSet grown: into[prefix + "elements"] = Lines(grown.View(at).ElementHashes().Order()); break;
            case ReplicatedRegister register: into[prefix + "value"] = Fields([("", register.View(at).Candidates)]); break;
            case ReplicatedCounter counter:
                into[prefix + "sums"] = Lines(counter.View(at).ByAuthor.Where(a => !a.Value.IsZero && a.Key != "").OrderBy(a => a.Key, StringComparer.Ordinal).Select(a => $"{a.Key}={a.Value}").Prepend($"={counter.View(at).Total}"));
                break;
            case ReplicatedLog log: into[prefix + "records"] = Lines(log.View(at).All().Select(r => r.Value)); break;
            case ReplicatedText text: into[prefix + "runs"] = text.View(at).Text; break;
            case ReplicatedSequence sequence:
                var items = sequence.View(at);
                into[prefix + "items"] = Lines(Enumerable.Range(0, items.Count).Select(i => new Literal.Array(items.ElementAt(i).Entry.ToString(), items.ElementAt(i).Offset, items[i])));
                break;
            case ReplicatedRecord record:
                var fields = record.View(at);
                into[prefix + "fields"] = Fields(record.AllFieldNames.Select(f => (f, fields.Candidates(f))));
                foreach (var id in record.AllFieldNames.SelectMany(fields.Candidates).Where(c => c.Child is not null).Select(c => c.Child!.Value).Distinct())
                    if (record.TryGetChild(id, out var child)) Show(child, at, $"{prefix}{id}/", into);
                break;
            case ReplicatedCapabilities caps:
                var view = caps.View(at);
                into[prefix + "identities"] = Lines(view.Identities().Where(i => !caps.IsCreator(i)).Order(StringComparer.Ordinal));
                into[prefix + "capabilities"] = Lines(view.Capabilities().Order(StringComparer.Ordinal).Select(c =>
                    $"{c} {new Literal.Array(Texts(view.SurvivingOrigins(c).Select(o => $"{o}")), Texts(view.ManagedBy(c)))}"));
                into[prefix + "holders"] = Lines(view.Capabilities().SelectMany(c => view.Holders(c).Where(h => !caps.IsCreator(h)).Select(h => $"{c} {h}")).Order(StringComparer.Ordinal));
                break;
            case ReplicatedSpace space:
                var settled = space.Settle(at);
                into["members"] = Lines(settled.Members.Select(m => new Literal.Array(m.Id.ToString(), m.Name, m.Create)));
                into["open"] = Lines(settled.Review().Select(r => (Literal)r.Entry.ToString()));
                foreach (var member in settled.Members) ShowMember(settled.Member(member.Id)!, $"{member.Id}/", into);
                if (space.Capabilities is { } own) Show(own, at, "capabilities/", into);
                break;
            default:
                if (ReplicatedSet.In(obj) is not { } set) break;
                into[prefix + "elements"] = Lines(set.View(at).ElementHashes().Order());
                foreach (var id in set.View(at).ElementHashes()) if (set.Create.ContentType is not null && set.TryGetChild(id, out var nested)) Show(nested, at, $"{prefix}{id}/", into);
                break;
        }
    }

    private static void ShowMember(MemberState state, string prefix, Dictionary<string, string> into)
    {
        switch (state)
        {
            case ReplayedState replayed: Show(replayed.Object, replayed.Version, prefix, into); break;
            case SetState set: into[prefix + "elements"] = Lines(set.Elements().Select(CanonicalJson.Hash).Order()); break;
            case GrowSetState grown: into[prefix + "elements"] = Lines(grown.Elements().Select(CanonicalJson.Hash).Order()); break;
            case RegisterState register: into[prefix + "value"] = Fields([("", register.View.Candidates)]); break;
            case RecordState record: into[prefix + "fields"] = Fields(record.Fields().Union(["p", "q", "r", "s"]).Select(f => (f, record.Candidates(f)))); break;
            // Who added what a kept state does not say.
            case CounterState counter: into[prefix + "sums"] = $"={counter.Total}"; break;
        }
    }

    private static string Fields(IEnumerable<(string Name, IReadOnlyList<ConflictCandidate> Candidates)> fields) => Lines(fields
        .Where(f => f.Candidates.Any(c => c.Value is not null || c.Child is not null))
        .Select(f => $"{f.Name}={Lines(f.Candidates.Select(c => $"{(Literal)c.Entry.ToString()}{c.Value ?? (c.Child is { } id ? (Literal)id.ToString() : null)}"))}").Order(StringComparer.Ordinal));

    private static Literal.Array Texts(IEnumerable<string> texts) => new([.. texts.Order(StringComparer.Ordinal).Select(t => (Literal)t)]);
}
