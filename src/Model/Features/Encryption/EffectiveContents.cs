namespace Hhs.Model;

/// <summary>Caches which entries of a decrypted log take effect. A revocation can cancel an entry by taking away its author's right to write.</summary>
/// <remarks>After one removal, reading a map asks this for every item. So a snapshot has the answers of the latest judge.</remarks>
internal sealed class EffectiveContents(PrivateObject obj, Func<int, int> outerNumberOf)
{
    private readonly List<Answers> _recent = [];

    /// <summary>Returns a predicate that is true for the entries that still take effect. Returns null if the judge knows no revocation.</summary>
    public Func<int, bool>? AccordingTo(RightsJudge judge)
    {
        if (!judge.HasRevocations) return null;
        var answers = AnswersOf(judge.From);
        return entry => answers[entry] ??= MayWrite(judge, outerNumberOf(entry));
    }

    /// <summary>Saves a judge's answers for the first entries of the log.</summary>
    public void Save(SnapshotWriter writer, RightsJudge judge, int entries)
    {
        var isEffective = AccordingTo(judge);
        int count = isEffective is null ? 0 : entries;
        writer.WriteInts(judge.From.Tips);
        writer.WriteInt(count);
        writer.WriteInts([.. Enumerable.Range(0, count).Where(entry => !isEffective!(entry))]);
    }

    public void Restore(SnapshotReader reader) =>
        _recent.Add(new(obj.Scope.Log.VersionOf(reader.ReadInts()), reader.ReadInt(), reader.ReadInts().ToArray()));

    private bool MayWrite(RightsJudge judge, int outer) => outer == 0 || judge.Of(obj.AuthorOf(outer), obj.Scope.Log.VersionOf(outer)) >= Right.Write;

    private Answers AnswersOf(DagVersion from)
    {
        foreach (var known in _recent)
        {
            if (ReferenceEquals(known.From, from) || known.From.Tips.SequenceEqual(from.Tips)) return known;
        }
        if (_recent.Count == CachedVersionsMax) _recent.RemoveAt(0);
        _recent.Add(new(from, savedCount: 0, savedCancelled: []));
        return _recent[^1];
    }

    // The answers of the judge of one version. The saved ones cover the first entries, of which only the cancelled ones are listed.
    private sealed class Answers(DagVersion from, int savedCount, int[] savedCancelled)
    {
        private readonly Dictionary<int, bool> _later = [];

        public DagVersion From => from;

        public bool? this[int entry]
        {
            get
            {
                if (entry < savedCount) return savedCancelled.AsSpan().BinarySearch(entry) < 0;
                return _later.TryGetValue(entry, out bool isEffective) ? isEffective : null;
            }
            set => _later[entry] = value!.Value;
        }
    }

    private const int CachedVersionsMax = 4;
}
