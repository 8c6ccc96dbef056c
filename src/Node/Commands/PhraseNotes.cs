using Hhs.Actors.Journal;
using Hhs.Actors.Private;

namespace Hhs.Node.Commands;

/// <summary>Sentences about the place of the recovery phrase, read from the store as it is.</summary>
internal static class PhraseNotes
{
    /// <summary>A warning while the phrase is not known to be on paper, or something of it is left here; otherwise null.</summary>
    public static string? Warning(IJournal journal)
    {
        var setting = new PersonSetting(journal);
        try
        {
            return setting.Place switch
            {
                PhrasePlace.Here => "your recovery phrase is still on this device, where a thief would find it. Write it down: 'hhs id --words'",
                PhrasePlace.KeyMissing => WhyNotHere(journal),
                _ => setting.IsCleaningOwed ? NotErased : null,
            };
        }
        catch (JournalException unreadable)
        {
            return unreadable.Message;   // a node runs without its key file
        }
    }

    /// <summary>The reason why the phrase cannot be shown.</summary>
    public static string WhyNotHere(IJournal journal)
    {
        var setting = new PersonSetting(journal);
        if (setting.Place == PhrasePlace.OnPaper) return "the recovery phrase was written down, and is not on this device any more";
        return $"this store has only half of your recovery phrase: {setting.KeyName ?? KeyFile.FileName} is missing or damaged. "
            + "Backups leave that file out. In a cluster it is on the node that made the phrase: run 'hhs id --words' there. "
            + "If the phrase is on paper, type it into 'hhs device add'. If it is lost, 'hhs id --new-words' makes another";
    }

    /// <summary>The result of deleting the phrase.</summary>
    public static string AfterForgetting(IJournal journal, string dataDirectory)
    {
        if (new PersonSetting(journal).IsCleaningOwed) return $"They are deleted, but {NotErased}.";
        string[] copies = [.. Directory.EnumerateFiles(dataDirectory, JournalStore.FileName + ".replaced*").Order(StringComparer.Ordinal)];
        return copies.Length == 0 ? "They are not on this device any more."
            : $"They are not in the store any more. A store that an older release wrote can still have them: delete {string.Join(", ", copies)}.";
    }

    private const string NotErased = "your recovery phrase may still be readable in the store's files. The next start tries again to erase it";
}
