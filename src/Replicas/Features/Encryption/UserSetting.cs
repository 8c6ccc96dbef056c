using Hhs.Actors.Journal;

namespace Hhs.Replicas;

/// <summary>The location of the user's recovery phrase, as far as the store knows it.</summary>
internal enum PhraseLocation
{
    /// <summary>The device has no user yet.</summary>
    None,

    /// <summary>The phrase is on this device, because the user has not yet confirmed it by typing it in.</summary>
    Here,

    /// <summary>
    /// The phrase is stored, but the key file that is needed to decrypt it is missing or damaged.
    /// This happens after a backup was restored, or on another node of a cluster.
    /// </summary>
    KeyMissing,

    /// <summary>The phrase was written down, and deleted from this device.</summary>
    OnPaper,
}

/// <summary>
/// Reads and writes the setting <see cref="StoreKeys.Person"/>, which describes this device's user.
/// It also securely erases the recovery phrase in that setting.
/// </summary>
/// <remarks>
/// Callers pass the recovery phrase already encrypted with the device key, so this class does not need that key.
/// <para>Deleting the phrase is not enough, because a database keeps old values in free pages, logs and backups.
/// So the phrase is XORed with a random key, which is kept in a separate key file. Erasing that file makes all old values useless.</para>
/// <para>Some stores have no key file. They hold the phrase without the XOR, and purge their files when the phrase is deleted.</para>
/// <para>With a key file, the setting's field <c>half</c> holds the XORed phrase, and <c>key</c> holds the file's hash.
/// Without one, the field <c>secret</c> holds the phrase. The field <c>clean</c> says that no old value in the store reveals a phrase.
/// Releases without key files do not write it.</para>
/// </remarks>
/// <param name="journal">The store.</param>
internal sealed class UserSetting(IJournal journal)
{
    /// <summary>The setting's value, or null if it is missing or unreadable.</summary>
    public Literal.Map? Value => Parse(Bytes());

    /// <summary>The current location of the recovery phrase.</summary>
    public PhraseLocation Location => LocationOf(Value);

    /// <summary>True if a deleted phrase may still be in the store's files. Erasing it is retried when the store is next opened.</summary>
    public bool IsErasePending => Value is { } stored && (HasOldValues(stored) || HasLeftoverKey(stored));

    /// <summary>
    /// True if a key file will be needed to protect the recovery phrase.
    /// That is the case if no user exists yet, or if the phrase is still stored without a key file.
    /// </summary>
    public bool NeedsKey => Value is not { } stored || stored[Secret] is not null;

    /// <summary>The name of the key file, or null if the store has none.</summary>
    public string? KeyName => StoreKeyFile?.Name;

    /// <summary>Returns the location of the recovery phrase according to a value of the setting.</summary>
    public PhraseLocation LocationOf(Literal.Map? stored)
    {
        if (stored is null) return PhraseLocation.None;
        if (!HasPhrase(stored)) return PhraseLocation.OnPaper;
        return PhraseOf(stored) is null ? PhraseLocation.KeyMissing : PhraseLocation.Here;
    }

    /// <summary>Returns the encrypted phrase from a value of the setting, or null if the phrase was deleted or its key file is missing or damaged.</summary>
    public byte[]? PhraseOf(Literal.Map stored)
    {
        if (Decode(stored.Text(Secret)) is { } whole) return whole;
        if (Decode(stored.Text(Half)) is not { } half) return null;
        return StoreKeyFile?.Read() is { } key && MatchesKey(stored, key) ? KeyDerivation.Xor(half, key) : null;
    }

    /// <summary>
    /// Returns the setting's value with the encrypted recovery phrase <paramref name="masked"/> added.
    /// It may create the key file, so call it only inside the callback of <see cref="Change"/>, which holds the write lock.
    /// </summary>
    public Literal.Map WithPhrase(Literal.Map stored, byte[] masked)
    {
        if (StoreKeyFile is not { } file) return stored.With(Secret, Convert.ToBase64String(masked));
        byte[] key = file.Read();
        // Create a key only if the file has none. Replacing an existing key would destroy any stored phrase that was encrypted with it.
        if (!IsKey(key)) file.Write(key = NewKey());
        return WithHalf(stored, masked, key);
    }

    /// <summary>Returns the value without its phrase.</summary>
    public static Literal.Map WithoutPhrase(Literal.Map stored) => stored.Without(Secret).Without(Half);

    /// <summary>
    /// Returns a copy of the setting that is safe for a backup: its recovery phrase is encrypted with a random key that is then discarded.
    /// Returns null if the setting can be backed up as it is.
    /// </summary>
    public static byte[]? ForBackup(byte[] setting)
    {
        if (Parse(setting) is not { } stored) return null;
        return Decode(stored.Text(Secret)) is { } whole ? JsonText.Write(WithHalf(stored, whole, NewKey())) : null;
    }

    /// <summary>Returns true if a value of the setting contains a recovery phrase, in either form: with or without the protection of a key file.</summary>
    public static bool HasPhrase(Literal.Map stored) => stored[Secret] is not null || stored[Half] is not null;

    /// <summary>Changes the setting. If the change removes the phrase, its traces are erased too.</summary>
    /// <param name="change">Returns the new value, or null for no change. It is called again if another node has written the setting meanwhile.</param>
    /// <exception cref="JournalException">
    /// The setting or the key file could not be written. A failure to erase old values does not throw, but sets <see cref="IsErasePending"/>.
    /// </exception>
    public void Change(Func<Literal.Map?, Literal.Map?> change)
    {
        Write(change);
        try
        {
            PurgeOldValues();
        }
        catch (JournalException)
        {
            // Ignore the failure here. Callers can see it in IsErasePending.
        }
    }

    /// <summary>
    /// Finishes work that an older release or a crash has left undone.
    /// It protects a stored recovery phrase with a key file if that is missing, and erases the traces of a deleted phrase.
    /// Call it when opening the store.
    /// </summary>
    /// <param name="warn">Receives a warning if that fails. The store is usable anyway.</param>
    public void Recover(Action<string>? warn)
    {
        if (journal.Persistent is null) return;
        try
        {
            if (Value is not { } stored) return;
            if (NeedsSplit(stored) || HasLeftoverKey(stored))
                Write(now => now is not null && NeedsSplit(now) ? WithPhrase(now, PhraseOf(now)!) : null);
            PurgeOldValues();
        }
        catch (JournalException failure)
        {
            warn?.Invoke($"Your recovery phrase may still be readable in the store's files. The next start tries again to erase it. {failure.Message}");
        }
    }

    /// <summary>Parses a value of the setting. Returns null if the bytes are null or malformed.</summary>
    public static Literal.Map? Parse(byte[]? text) => text is not null && LiteralReader.TryRead(text, out var literal, out _) ? literal as Literal.Map : null;

    private void Write(Func<Literal.Map?, Literal.Map?> change)
    {
        lock (WriteLock)
        {
            bool hadKey = HasKey;
            for (int attempt = 0; !TryWrite(change); attempt++)
            {
                if (attempt == AttemptsMax) throw new JournalException(JournalFault.Locked, "Other nodes keep changing the user of this store. Try again.");
            }
            if (Value is not { } stored) return;
            // Two nodes can create the first user at the same time. If the other node won, the key file that this call created protects nothing, so erase it.
            bool isUnused = !hadKey && HasKey && !MatchesKey(stored, StoreKeyFile!.Read());
            if (isUnused || HasLeftoverKey(stored)) StoreKeyFile!.Erase();
        }
    }

    private bool TryWrite(Func<Literal.Map?, Literal.Map?> change)
    {
        byte[]? bytes = Bytes();
        var before = Parse(bytes);
        if (change(before) is not { } next) return true;
        if (journal.Persistent is not { } store) return TryWriteToOwnStore(JsonText.Write(next), isFirst: bytes is null);
        bool isHalfRemoved = before?[Half] is not null && !HasPhrase(next);
        // When the phrase is deleted, keep the hash of its key file in the setting.
        // If the process crashes before that file is erased, the next start uses the hash to recognize the file.
        if (!HasPhrase(next) && before?[Key] is { } key) next = next.With(Key, key);
        bool wasClean = bytes is null || before?[IsClean] is not null;
        bool isKeyElsewhere = isHalfRemoved && PhraseOf(before!) is null;
        bool staysClean = wasClean && !isKeyElsewhere && next[Secret] is null;
        next = staysClean ? next.With(IsClean, true) : next.Without(IsClean);
        if (!store.TryReplaceSetting(StoreKeys.Person, bytes, JsonText.Write(next))) return false;
        // The recovery phrase was just deleted, so erase its key file.
        // Do so even if the file's hash does not match: a damaged file could still reveal most of the key.
        if (isHalfRemoved) StoreKeyFile?.Erase();
        return true;
    }

    // An app's own store cannot write conditionally, but the nodes that share it still agree on their first user.
    private bool TryWriteToOwnStore(byte[] next, bool isFirst)
    {
        if (isFirst) return FirstSetting.ReadOrCreate(journal, StoreKeys.Person, () => next).Span.SequenceEqual(next);
        FirstSetting.DeleteRounds(journal, StoreKeys.Person);
        journal.PutSetting(StoreKeys.Person, next);
        return true;
    }

    private void PurgeOldValues()
    {
        byte[]? bytes = Bytes();
        if (journal.Persistent is not { } store || Parse(bytes) is not { } stored || !HasOldValues(stored)) return;
        store.EraseOldValues();
        lock (WriteLock)
        {
            // Mark the store as free of old phrases only if the setting did not change during the erasure.
            // If it did, the writer of the new value runs its own erasure.
            if (Bytes().AsSpan().SequenceEqual(bytes)) store.TryReplaceSetting(StoreKeys.Person, bytes, JsonText.Write(stored.With(IsClean, true)));
        }
    }

    private bool HasOldValues(Literal.Map stored) => journal.Persistent is not null && stored[IsClean] is null && stored[Secret] is null;

    private bool NeedsSplit(Literal.Map stored) => StoreKeyFile is not null && Decode(stored.Text(Secret)) is not null;

    // Returns true if the recovery phrase was deleted, but its key file still exists.
    // The folder may instead hold the valid key of another store that was moved away.
    // Such a file does not count, because that store may still need it.
    private bool HasLeftoverKey(Literal.Map stored)
    {
        if (HasPhrase(stored) || stored[Key] is null) return false;
        if (StoreKeyFile?.Read() is not { Length: > 0 } key) return false;
        return MatchesKey(stored, key) || !IsKey(key);
    }

    private IKeyFile? StoreKeyFile => journal.Persistent?.RecoveryKey;

    private bool HasKey => StoreKeyFile is { } file && IsKey(file.Read());

    private byte[]? Bytes() => journal.TryGetSetting(StoreKeys.Person, out var text) ? text.ToArray() : null;

    private static Literal.Map WithHalf(Literal.Map stored, byte[] masked, byte[] key) =>
        stored.Without(Secret).With(Half, Convert.ToBase64String(KeyDerivation.Xor(masked, key))).With(Key, ContentHash.Of(key).ToString());

    private static bool MatchesKey(Literal.Map stored, byte[] key) => IsKey(key) && stored.Text(Key) == ContentHash.Of(key).ToString();

    // Returns true if the bytes are a valid key. All zeros is not valid, because an erasure that was interrupted after overwriting the file leaves zeros.
    private static bool IsKey(byte[] key) => key.Length == KeyBytes && key.AsSpan().ContainsAnyExcept((byte)0);

    private static byte[] NewKey()
    {
        byte[] key = new byte[KeyBytes];
        SystemRandom.Instance.Fill(key);
        return key;
    }

    private static byte[]? Decode(string? text)
    {
        byte[] bytes = new byte[KeyBytes];
        return text is not null && Convert.TryFromBase64String(text, bytes, out int length) && length == KeyBytes ? bytes : null;
    }

    /// <summary>Held while the user changes. Without it, two callers could each create the first user, and one recovery phrase would be lost.</summary>
    public static readonly Lock WriteLock = new();

    private const string Half = "half", IsClean = "clean", Key = "key", Secret = "secret";
    private const int KeyBytes = 32, AttemptsMax = 16;
}
