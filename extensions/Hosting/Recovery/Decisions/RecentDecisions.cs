using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Hhs.Actors.Journal;
using Hhs.Login;

namespace Hhs.Hosting;

/// <summary>A snapshot of a server's lists of decisions, which all sockets share. Any thread may call this class.</summary>
internal sealed class RecentDecisions
{
    private readonly TokenCipher _cipher;
    private readonly List<ListedDecision>[] _lists;
    private readonly HashSet<Decision> _decisions;
    private readonly ConcurrentDictionary<Decision, string> _records = [];
    private readonly ConditionalWeakTable<RecentDecisions, List<ListedDecision>> _differences = [];

    public RecentDecisions(IJournal journal, TokenCipher cipher)
    {
        _cipher = cipher;
        _lists = [.. DecisionList.All.Select(list => list.Read(new(journal)).TakeLast(list.CountMax).ToList())];
        _decisions = [.. All.Select(listed => listed.Decision)];
    }

    public IEnumerable<ListedDecision> All => _lists.SelectMany(list => list);

    /// <summary>The encrypted digest of a device that has got this snapshot.</summary>
    public string Digest => field ??= _cipher.Encrypt(new DecisionDigest([.. _lists.Select(list => DecisionDigest.Cursor.Of(list.LastOrDefault()))]));

    public bool Contains(Decision decision) => _decisions.Contains(decision);

    /// <summary>Returns the decisions that an earlier snapshot lacks. All sockets with that snapshot share the comparison.</summary>
    public IEnumerable<ListedDecision> Except(RecentDecisions earlier) =>
        _differences.GetValue(earlier, other => [.. All.Where(listed => !other.Contains(listed.Decision))]);

    public IEnumerable<ListedDecision> Newest(int countPerList) => _lists.SelectMany(list => list.TakeLast(countPerList));

    public IEnumerable<ListedDecision> After(DecisionDigest digest) =>
        _lists.SelectMany((list, index) => list.Where(listed => listed.AddedAt > digest.Cursors[index].AddedAt));

    /// <summary>Returns true if a device has got its decisions from this store, and not from a later state that a restore has lost.</summary>
    /// <param name="digest">The device's digest.</param>
    /// <param name="trustsPruned">Whether to assume so for a decision that is older than a full list.</param>
    public bool Covers(DecisionDigest digest, bool trustsPruned) => digest.Cursors.Index().All(each =>
    {
        var (list, cursor) = (_lists[each.Index], each.Item);
        bool isPruned = list.Count == DecisionList.All[each.Index].CountMax && cursor.AddedAt < list[0].AddedAt;
        if (cursor == default || (isPruned && trustsPruned)) return true;
        return list.Exists(listed => listed.AddedAt == cursor.AddedAt && DecisionDigest.Cursor.Of(listed) == cursor);
    });

    /// <summary>Encrypts decisions. They are sorted by their ciphertext, so that a record's position does not show its kind.</summary>
    public List<string> RecordsOf(IEnumerable<ListedDecision> decisions) =>
        [.. decisions.Select(listed => _records.GetOrAdd(listed.Decision, _cipher.Encrypt)).Order(StringComparer.Ordinal)];
}
