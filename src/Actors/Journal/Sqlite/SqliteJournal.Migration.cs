using System.Diagnostics;
using System.Globalization;
using Hhs.Model.Hashing;

namespace Hhs.Actors.Journal;

/// <summary>Space that an opening regains: it folds the rows of a release without blocks, and shrinks a file that is mostly free.</summary>
/// <remarks>Both go on at the next opening if they were interrupted. Without room for them, the store opens as it is.</remarks>
public sealed partial class SqliteJournal
{
    private void Tidy(IReadOnlyList<ContentHash> unfolded)
    {
        try
        {
            if (unfolded.Count > 0) FoldAll(unfolded);
            GiveBack();
        }
        catch (JournalException e) when (e.MayPass && e.Fault != JournalFault.InputOutput)
        {
            _options.Tell?.Invoke($"The store could not be made smaller, and is used as it is. {e.Message}");
        }
    }

    private void FoldAll(IReadOnlyList<ContentHash> unfolded)
    {
        long all = unfolded.Sum(id => _objects[id].Next), done = 0;
        var told = Stopwatch.StartNew();
        bool toldAny = false;
        WithoutFlush(() =>
        {
            foreach (var id in unfolded)
            {
                var o = _objects[id];
                for (long before = -1; o.Next - o.Folded >= _options.BlockEntries && o.Folded != before;)
                {
                    (before, var next) = (o.Folded, o);
                    _writer.Transact(() =>
                    {
                        for (int i = 0; i < BlocksPerCommit && next.Next - next.Folded >= _options.BlockEntries; i++) next = FoldOldest(next, toTheEnd: false);
                    });
                    Put(o = next);
                    if (told.Elapsed < _options.TellEvery) continue;
                    _options.Tell?.Invoke(string.Create(
                        CultureInfo.InvariantCulture,
                        $"The store is of an older release and is being made smaller: {100 * (done + o.Folded) / all} %"));
                    told.Restart();
                    toldAny = true;
                }
                done += o.Next;
            }
        });
        _writer["UPDATE object SET folded = 0 WHERE folded IS NULL"].Run();
        if (toldAny) _options.Tell?.Invoke("The store has been made smaller");
    }

    // A copy of what is stored goes through the log, so it has to fit twice. What is free and stays in the file is used again.
    private void GiveBack()
    {
        long pageBytes = _writer.Number("PRAGMA page_size");
        long free = _writer.Number("PRAGMA freelist_count") * pageBytes;
        long all = _writer.Number("PRAGMA page_count") * pageBytes;
        if (free < FreeBytesMin || free < all / 2) return;
        if (all - free > _options.RewrittenBytesMax) return;
        long needed = 2 * (all - free);
        if (JournalFaults.RoomBeside(_path) is { } room && room < needed + FreeBytesMin)
        {
            _options.Tell?.Invoke(string.Create(
                CultureInfo.InvariantCulture,
                $"{free >> 20} MiB of the store {_path} are free. To give them back, {(needed + FreeBytesMin) >> 20} MiB have to be free on the disk "
                    + $"while it is opened; until then they are used for what is written"));
            return;
        }
        if (all - free > TellAboveBytes)
            _options.Tell?.Invoke(string.Create(CultureInfo.InvariantCulture, $"The store gives {free >> 20} MiB back to the disk"));
        _writer.Execute("VACUUM");
        TryFoldLog(_writer);
    }

    private const int BlocksPerCommit = 16;
    private const long FreeBytesMin = 1 << 20;
    private const long TellAboveBytes = 256 << 20;
}
