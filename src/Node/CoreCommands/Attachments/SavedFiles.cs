using Hhs.Actors.Attachments;

namespace Hhs.Node;

/// <summary>
/// Saves attachments into the folder of <c>hhs fetch --to</c>. It skips files that the folder already has, so repeating the command makes no duplicates.
/// </summary>
internal sealed class SavedFiles(string folder)
{
    /// <summary>Saves a downloaded attachment. Returns its path, and whether a new file was written.</summary>
    public async Task<(string Path, bool IsNew)> SaveAsync(AttachmentStore store, Attachment file, IProgress<long> progress, CancellationToken cancel)
    {
        var names = Enumerable.Range(1, int.MaxValue - 1).Select(number => AttachmentStore.PathIn(folder, file.SafeName, number));
        foreach (string path in names.TakeWhile(Path.Exists))
        {
            if (await IsSameAsync(store, file, new(path), cancel)) return (path, false);
        }
        return (await store.SaveAsync(file, folder, progress, cancel), true);
    }

    private static async Task<bool> IsSameAsync(AttachmentStore store, Attachment file, FileInfo existing, CancellationToken cancel)
    {
        if (!existing.Exists || existing.Length != file.Size || existing.LinkTarget is not null) return false;
        if (file.Size == 0) return true;
        await using var saved = existing.OpenRead();
        await using var stored = await store.OpenAsync(file, cancel);
        byte[] storedBytes = new byte[BufferBytes], savedBytes = new byte[BufferBytes];
        for (int count; (count = await stored.ReadAsync(storedBytes, cancel)) > 0;)
        {
            int read = await saved.ReadAtLeastAsync(savedBytes.AsMemory(0, count), count, throwOnEndOfStream: false, cancel);
            if (!storedBytes.AsSpan(0, count).SequenceEqual(savedBytes.AsSpan(0, read))) return false;
        }
        return true;
    }

    private const int BufferBytes = 65_536;
}
