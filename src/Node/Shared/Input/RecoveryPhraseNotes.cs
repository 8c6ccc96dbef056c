using Hhs.Actors;
using Hhs.Actors.Journal;
using Hhs.Replicas;

namespace Hhs.Node;

/// <summary>Messages about where the recovery phrase is stored, based on the current state of the store.</summary>
internal static class RecoveryPhraseNotes
{
    /// <summary>
    /// Returns a warning if the user has not confirmed writing down the recovery phrase, or if the deleted phrase may still be readable on
    /// this device. Otherwise returns null.
    /// </summary>
    public static string? Warning(IJournal journal)
    {
        var setting = new UserSetting(journal);
        try
        {
            return setting.Location switch
            {
                PhraseLocation.Here => "your recovery phrase is still on this device, where a thief would find it. Write it down: 'hhs id --words'",
                PhraseLocation.KeyMissing => UnavailableReason(journal),
                _ => setting.IsErasePending ? NotErased : null,
            };
        }
        catch (JournalException unreadable)
        {
            // The file that holds part of the recovery phrase is unreadable. Return that as a warning, because a node can run without the file.
            return unreadable.Message;
        }
    }

    /// <summary>Returns the reason why this device cannot show the recovery phrase.</summary>
    public static string UnavailableReason(IJournal journal)
    {
        var setting = new UserSetting(journal);
        if (setting.Location == PhraseLocation.OnPaper) return "the recovery phrase was written down, and is not on this device any more";
        return $"this store has only half of your recovery phrase: {setting.KeyName ?? KeyFile.FileName} is missing or damaged. "
            + "Backups leave that file out. In a cluster it is on the node that made the phrase: run 'hhs id --words' there. "
            + "If the phrase is on paper, type it into 'hhs device add'. If it is lost, 'hhs id --new-words' makes another";
    }

    /// <summary>Returns the message to print after the phrase was deleted, including any files that may still contain it.</summary>
    public static string DeletionResult(IJournal journal, string dataDirectory)
    {
        if (new UserSetting(journal).IsErasePending) return $"They are deleted, but {NotErased}.";
        string[] copies = [.. Directory.EnumerateFiles(dataDirectory, JournalStore.FileName + ".replaced*").Order(StringComparer.Ordinal)];
        return copies.Length == 0 ? "They are not on this device any more."
            : $"They are not in the store any more. A store that an older release wrote can still have them: delete {string.Join(", ", copies)}.";
    }

    private const string NotErased = "your recovery phrase may still be readable in the store's files. The next start tries again to erase it";
}
