using System.Text;
using Hhs.Actors.Journal;

namespace Hhs.Replicas;

/// <summary>The stored record of the transactions that the user has dismissed or repeated before their rollback was final.</summary>
/// <remarks>The setting has two lines of hashes: the watched transactions, and those whose return this device has reported.</remarks>
internal sealed class GivenUpTransactions
{
    private readonly IJournal _journal;
    private readonly string _setting;
    private readonly List<ContentHash> _watched = [], _reported = [];

    public GivenUpTransactions(IJournal journal, ContentHash space)
    {
        (_journal, _setting) = (journal, StoreKeys.GivenUp + space);
        if (!journal.TryGetSetting(_setting, out var saved) || Encoding.ASCII.GetString(saved.Span).Split('\n') is not [var watched, var reported]) return;
        _watched.AddRange(Parse(watched));
        _reported.AddRange(Parse(reported));
    }

    public IReadOnlyList<ContentHash> Watched => _watched;

    /// <summary>Starts to watch a transaction, unless it is watched or reported already.</summary>
    public void Watch(ContentHash transaction)
    {
        if (_watched.Contains(transaction) || _reported.Contains(transaction)) return;
        Append(_watched, transaction);
        Save();
    }

    public void EndWatch(ContentHash transaction, bool isReported)
    {
        _watched.Remove(transaction);
        if (isReported) Append(_reported, transaction);
        Save();
    }

    private static void Append(List<ContentHash> list, ContentHash transaction)
    {
        if (list.Count >= Capacity) list.RemoveAt(0);
        list.Add(transaction);
    }

    private static IEnumerable<ContentHash> Parse(string line)
    {
        foreach (string word in line.Split(' '))
        {
            if (ContentHash.TryParse(word, out var hash)) yield return hash;
        }
    }

    private void Save()
    {
        try
        {
            _journal.PutSetting(_setting, Encoding.ASCII.GetBytes($"{string.Join(' ', _watched)}\n{string.Join(' ', _reported)}"));
        }
        catch (JournalException)
        {
            // The next commit reports a failing store, and the log still has the dismissals.
        }
    }

    private const int Capacity = 256;
}
