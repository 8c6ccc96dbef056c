using System.Text;
using Hhs.Actors.Journal;

namespace Hhs.Actors.Objects;

/// <summary>The stored state of <see cref="FinalityWarning"/>. If it is lost, warnings are repeated, and none is missed.</summary>
/// <remarks>The setting is a list of hashes: first <see cref="CheckedSeal"/>, and then the latest reported changes.</remarks>
internal sealed class FinalityRecord
{
    private readonly IJournal _journal;
    private readonly string _setting;
    private readonly List<ContentHash> _reported = [];

    public FinalityRecord(IJournal journal, ContentHash space)
    {
        (_journal, _setting, CheckedSeal) = (journal, StoreKeys.FinalityChecked + space, space);
        if (!journal.TryGetSetting(_setting, out var saved)) return;
        string[] words = Encoding.ASCII.GetString(saved.Span).Split(' ');
        if (ContentHash.TryParse(words[0], out var seal)) CheckedSeal = seal;
        foreach (string word in words.Skip(1))
        {
            if (ContentHash.TryParse(word, out var change)) _reported.Add(change);
        }
    }

    /// <summary>A seal that followed all known seals when the rollbacks in its history were reported. At first, the id of the space.</summary>
    public ContentHash CheckedSeal { get; set; }

    /// <summary>Adds the changes that are not reported yet, and returns them.</summary>
    public ContentHash[] AddReported(IEnumerable<ContentHash> changes)
    {
        ContentHash[] added = [.. changes.Except(_reported)];
        _reported.AddRange(added);
        return added;
    }

    public void Save()
    {
        try
        {
            _journal.PutSetting(_setting, Encoding.ASCII.GetBytes(string.Join(' ', _reported.TakeLast(SavedMax).Prepend(CheckedSeal))));
        }
        catch (JournalException)
        {
            // The next commit reports a failing store.
        }
    }

    private const int SavedMax = 256;
}
