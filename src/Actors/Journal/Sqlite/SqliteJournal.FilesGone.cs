using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Microsoft.Data.Sqlite;

namespace Hhs.Actors.Journal;

/// <summary>A store whose files go away while it is open, and may come back.</summary>
/// <remarks>
/// A folder is deleted, moved or replaced, a stick is pulled out, or a share drops.
/// On Unix, writing to a deleted file or to an unmounted disk gives no error. So each commit checks that the names still lead to the open files.
/// If they do not, and after the disk has failed, the store is opened anew. It goes on if it has all that was acknowledged.
/// </remarks>
public sealed partial class SqliteJournal
{
    private FileNumber?[] _files;
    private volatile bool _isLost;   // the disk has failed

    void ILookedAfter.Look(bool write)
    {
        lock (_writing)
        {
            if (_disposed || _frozen) return;
            BeginWriting();
            if (!write) return;
            Commit(() =>
            {
                PutSettingRow(TrialSetting, ReadOnlyMemory<byte>.Empty);
                PutSettingRow(TrialSetting, null);
            });
        }
    }

    // Under the writer's lock, before anything that is read for what will be written.
    private void BeginWriting()
    {
        ObjectDisposedException.ThrowIf(_disposed, this);
        if (_isLost || !IsInPlace) Reopen();
    }

    private void Commit(Action work)
    {
        try
        {
            _writer.Transact(work);
        }
        catch (JournalException e) when (e.Fault == JournalFault.InputOutput)
        {
            _isLost = true;
            throw;
        }
    }

    private FileNumber?[] Numbers() => Array.ConvertAll(Suffixes, suffix => FileNumber.Of(_path + suffix));

    private bool IsInPlace
    {
        get
        {
            for (int i = 0; i < _files.Length; i++) if (FileNumber.Of(_path + Suffixes[i]) != _files[i]) return false;
            return true;
        }
    }

    private JournalException Gone(string how)
    {
        string message = $"The journal {_path}: {how}. Nothing more is stored until it is back: "
            + "put the folder back as it was, or restart the node to use what is there.";
        return new(JournalFault.Unwritable, message) { MayPass = true };
    }

    private void Reopen()
    {
        if (!File.Exists(_path)) throw Gone("it was deleted or moved, or its disk was taken away");
        bool isSameFile = FileNumber.Of(_path) == _files[0];
        if (isSameFile) TryKeepLog();
        SqliteSession? writer = null;
        _lock.Dispose();   // it may be on the very files that are opened now
        try
        {
            _lock = StoreLock.Take(_path);
            if (!isSameFile) SqliteLog.SetAsideIfForeign(_path);
            writer = new(_path, SqliteOpenMode.ReadWrite, WriterCacheKibibytes);
            bool hasAll = HasAll(writer);
            writer.EndRead();
            if (!hasAll) throw Gone("another store is in its place, which lacks some of what was stored");
            Prepare(writer, _path, _options.BytesMax);
            writer.FoldLogAtClose();
        }
        catch (JournalException e)
        {
            writer?.Dispose();
            _lock.Dispose();
            throw e.MayPass ? e : new JournalException(e.Fault, e.Message, e) { MayPass = true };
        }
        _writer.Dispose();
        _writer = writer;
        CloseReaders();
        _readers = [];
        _names = new();
        _recent.Clear();
        ForgetUnpacked();
        Load();
        foreach (var o in _objects.Values) NoteFoldable(o);
        _files = Numbers();
        _isLost = false;
    }

    // Somebody may have taken the log beside the store for rubbish. As long as it is open, what it has can still be written into the store.
    private void TryKeepLog()
    {
        try
        {
            TryFoldLog(_writer);
        }
        catch (JournalException)
        {
            // The disk has failed: what it has is seen when it is opened.
        }
    }

    // An entry names its predecessors by their hashes, so a store that has an object's frontier has all of the object.
    // If the frontier is too wide to be kept, the number of entries has to do.
    private bool HasAll(SqliteSession session)
    {
        if (SqliteSchema.VersionOf(session, _path) != SqliteSchema.Version) return false;
        var names = new SqliteNames();
        foreach (var o in _objects.Values)
        {
            var row = session["SELECT id, entries FROM object WHERE hash = ?"].Bind(o.Hash.ToBytes());
            bool isThere = row.Step();
            var (id, entries) = isThere ? (row.Integer(0), row.Integer(1)) : default;
            row.Reset();
            if (entries < o.Entries || !(o.Frontier ?? Position.Empty).All(tip => Has(session, names, id, tip))) return false;
        }
        return true;
    }

    private static bool Has(SqliteSession session, SqliteNames names, long objectNumber, ContentHash entry) =>
        (RowOf(session, objectNumber, entry) ?? names.Find(session, objectNumber, entry)) is not null;

    private const string TrialSetting = "journal/trial";
    private static readonly string[] Suffixes = ["", "-wal", "-shm", StoreLock.Suffix];
}
