using System.Runtime.Serialization;

namespace Hhs.Actors.Journal;

/// <summary>Kind of failure that a store reports.</summary>
public enum JournalFault
{
    /// <summary>The database file is inconsistent, because it was truncated or overwritten.</summary>
    Corrupt,
    /// <summary>A record failed its integrity checks, and is now in quarantine.</summary>
    DamagedRecord,
    /// <summary>Another writer has acquired the object, so nothing was stored. The store itself is healthy.</summary>
    /// <remarks>Acquire the object again and reload it, or leave it to the other writer.</remarks>
    Fenced,
    /// <summary>The disk is full, or the store has reached its size limit.</summary>
    Full,
    /// <summary>The database belongs to another program.</summary>
    ForeignSchema,
    /// <summary>An I/O error occurred below the database layer.</summary>
    InputOutput,
    /// <summary>Another process, or another part of this one, has the store open.</summary>
    Locked,
    /// <summary>An entry names a predecessor that the store does not have. This is the caller's mistake, and the store is healthy.</summary>
    MissingPredecessor,
    /// <summary>The store was written by a newer release.</summary>
    NewerSchema,
    /// <summary>The file is not a database.</summary>
    NotADatabase,
    /// <summary>More writes are pending than the settings allow. The write can be retried.</summary>
    Overloaded,
    /// <summary>The directory or file cannot be written.</summary>
    Unwritable,
    /// <summary>The app has set <c>HhsPeer.StoreKey</c>, but its SQLite has no cipher.</summary>
    NoCipher,
    /// <summary>The app has set <c>HhsPeer.StoreKey</c>, but the folder has a store that is not encrypted.</summary>
    NotEncrypted,
    /// <summary>The store is encrypted, but the app has not set <c>HhsPeer.StoreKey</c>.</summary>
    KeyMissing,
    /// <summary>The store is encrypted with another key than <c>HhsPeer.StoreKey</c>.</summary>
    WrongKey,
}

/// <summary>A failure of the store. The message says how to fix it.</summary>
[Serializable]
public sealed class JournalException : Exception, ISerializable
{
    /// <summary>Creates the exception.</summary>
    public JournalException(JournalFault fault, string message, Exception? inner = null) : base(TextTuple.Pack(message, fault.ToString()), inner)
    {
    }

    private JournalException(SerializationInfo info, StreamingContext context) : base(ExceptionText.Read(info), ExceptionText.ReadInner(info)) =>
        ExceptionText.RestoreStackTrace(info, this);

    /// <summary>The kind of failure.</summary>
    public JournalFault Fault => Enum.Parse<JournalFault>(Texts[1]!);

    /// <inheritdoc/>
    public override string Message => Texts[0] ?? "";

    /// <summary>True if nothing was stored and a retry can succeed later, as with a full disk, a missing write permission or an unavailable disk.</summary>
    internal bool IsTransient { get; init; }

    /// <summary>The cause without the path and without the advice, which is meant for a node's operator. Null if only the message is known.</summary>
    internal string? Cause { get; init; }

    // See ExceptionText.
    private string?[] Texts => TextTuple.Unpack(base.Message);

    internal static JournalException MissingPredecessor(ContentHash objectId, ContentHash entry, ContentHash predecessor) => new(
        JournalFault.MissingPredecessor, $"Entry {entry} of object {objectId} names the predecessor {predecessor}, which the journal does not have.");

    void ISerializable.GetObjectData(SerializationInfo info, StreamingContext context) => ExceptionText.Write(info, this, base.Message);
}
