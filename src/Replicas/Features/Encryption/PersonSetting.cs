using Hhs.Actors.Journal;
using Hhs.Actors.Settings;
using Hhs.Model.Json;
using Hhs.Model.Types.Sealed;

namespace Hhs.Actors.Private;

/// <summary>Place of a person's recovery phrase, as a store knows it.</summary>
internal enum PhrasePlace
{
    /// <summary>The device has no person yet.</summary>
    None,

    /// <summary>The phrase is on this device: nobody has typed it back.</summary>
    Here,

    /// <summary>The store has its half, and the key file is missing or damaged: after a restore, or on another node of a cluster.</summary>
    KeyMissing,

    /// <summary>The phrase was written down, and deleted here.</summary>
    OnPaper,
}

/// <summary>The setting <see cref="StoreKeys.Person"/>, and the recovery phrase in it. Needs no identity: it gets the phrase hidden by one.</summary>
/// <remarks>
/// A database keeps old values in free pages, logs and backups. So the setting has one half of the phrase, and a key file has the other.
/// Without that file the old values mean nothing. A store without a key file has all of the phrase, and is cleaned when the phrase goes.
/// Shape: <c>half</c> is the hidden phrase XOR the file, and <c>key</c> the file's hash. <c>secret</c> is the hidden phrase itself.
/// <c>clean</c> says that no earlier value in the store gives a phrase. Releases without key files write no <c>clean</c>.
/// </remarks>
/// <param name="journal">The store.</param>
internal sealed class PersonSetting(IJournal journal)
{
    /// <summary>The setting; null if there is none, or none that can be read.</summary>
    public Literal.Map? Value => Parse(Bytes());

    /// <summary>Place of the phrase.</summary>
    public PhrasePlace Place => PlaceOf(Value);

    /// <summary>Whether a phrase that was deleted may still be in the store's files. The next opening tries again.</summary>
    public bool IsCleaningOwed => Value is { } kept && (HasOldValues(kept) || IsKeyLeft(kept));

    /// <summary>Whether a key file is of use that is not there yet: for a first phrase, or to split a whole one.</summary>
    public bool NeedsKey => Value is not { } kept || kept[Secret] is not null;

    /// <summary>Name of the key file; null where the store has none.</summary>
    public string? KeyName => KeyOfStore?.Name;

    /// <summary>Place of the phrase of a value.</summary>
    public PhrasePlace PlaceOf(Literal.Map? kept)
    {
        if (kept is null) return PhrasePlace.None;
        if (!HasPhrase(kept)) return PhrasePlace.OnPaper;
        return PhraseOf(kept) is null ? PhrasePlace.KeyMissing : PhrasePlace.Here;
    }

    /// <summary>The hidden phrase of a value; null if it is not here.</summary>
    public byte[]? PhraseOf(Literal.Map kept)
    {
        if (Decode(kept.Text(Secret)) is { } whole) return whole;
        if (Decode(kept.Text(Half)) is not { } half) return null;
        return KeyOfStore?.Read() is { } key && Fits(kept, key) ? Derivation.Xor(half, key) : null;
    }

    /// <summary>A value with a hidden phrase. Makes the key file if there is none, so call it within <see cref="Change"/>.</summary>
    public Literal.Map WithPhrase(Literal.Map kept, byte[] hidden)
    {
        if (KeyOfStore is not { } file) return kept.With(Secret, Convert.ToBase64String(hidden));
        byte[] key = file.Read();
        // A key that is there stays: another value can need it.
        if (!IsKey(key)) file.Write(key = NewKey());
        return WithHalf(kept, hidden, key);
    }

    /// <summary>A value without its phrase.</summary>
    public static Literal.Map WithoutPhrase(Literal.Map kept) => kept.Without(Secret).Without(Half);

    /// <summary>The setting's bytes for a backup: a whole phrase becomes a half whose key nobody has. Null if they can stay as they are.</summary>
    public static byte[]? ForBackup(byte[] setting)
    {
        if (Parse(setting) is not { } kept) return null;
        return Decode(kept.Text(Secret)) is { } whole ? JsonText.Write(WithHalf(kept, whole, NewKey())) : null;
    }

    /// <summary>Whether a value has a phrase that was not written down, or a half of one.</summary>
    public static bool HasPhrase(Literal.Map kept) => kept[Secret] is not null || kept[Half] is not null;

    /// <summary>Changes the setting, and destroys what is left of a phrase that it has no more.</summary>
    /// <param name="change">The next value, or null to leave it. Called again if another node has written meanwhile.</param>
    /// <exception cref="JournalException">The setting or the key file could not be written. A cleaning that fails is owed.</exception>
    public void Change(Func<Literal.Map?, Literal.Map?> change)
    {
        Write(change);
        try
        {
            Clean();
        }
        catch (JournalException)
        {
            // IsCleaningOwed tells it.
        }
    }

    /// <summary>Does what an older release or a crash has left: splits a whole phrase, and erases one that was deleted. For the opening of a store.</summary>
    /// <param name="tell">Told what could not be done. The store can be used all the same.</param>
    public void Tidy(Action<string>? tell)
    {
        if (journal is not IKeepsPhrase) return;
        try
        {
            if (Value is not { } kept) return;
            if (IsToSplit(kept) || IsKeyLeft(kept))
                Write(now => now is not null && IsToSplit(now) ? WithPhrase(now, PhraseOf(now)!) : null);
            Clean();
        }
        catch (JournalException failure)
        {
            tell?.Invoke($"Your recovery phrase may still be readable in the store's files. The next start tries again to erase it. {failure.Message}");
        }
    }

    /// <summary>Reads a value; null if it is none.</summary>
    public static Literal.Map? Parse(byte[]? text) => text is not null && LiteralReader.TryRead(text, out var literal, out _) ? literal as Literal.Map : null;

    private void Write(Func<Literal.Map?, Literal.Map?> change)
    {
        lock (Writing)
        {
            bool hadKey = HasKey;
            for (int attempt = 0; !TryWrite(change); attempt++)
            {
                if (attempt == AttemptsMax) throw new JournalException(JournalFault.Locked, "Other nodes keep changing the person of this store. Try again.");
            }
            if (Value is not { } kept) return;
            // A key that was made for nothing: another node has made its person first.
            bool isUnused = !hadKey && HasKey && !Fits(kept, KeyOfStore!.Read());
            if (isUnused || IsKeyLeft(kept)) KeyOfStore!.Erase();
        }
    }

    private bool TryWrite(Func<Literal.Map?, Literal.Map?> change)
    {
        byte[]? bytes = Bytes();
        var before = Parse(bytes);
        if (change(before) is not { } next) return true;
        if (journal is not IKeepsPhrase store)
        {
            journal.PutSetting(StoreKeys.Person, JsonText.Write(next));
            return true;
        }
        bool isHalfGoing = before?[Half] is not null && !HasPhrase(next);
        // The key's hash outlasts the half: after a crash it tells which file is to be erased.
        if (!HasPhrase(next) && before?[Key] is { } key) next = next.With(Key, key);
        bool wasClean = bytes is null || before?[IsClean] is not null;
        bool isKeyElsewhere = isHalfGoing && PhraseOf(before!) is null;
        bool staysClean = wasClean && !isKeyElsewhere && next[Secret] is null;
        next = staysClean ? next.With(IsClean, true) : next.Without(IsClean);
        if (!store.TryReplaceSetting(StoreKeys.Person, bytes, JsonText.Write(next))) return false;
        if (isHalfGoing) KeyOfStore?.Erase();   // also one that does not fit: a damaged key is nearly the key
        return true;
    }

    private void Clean()
    {
        byte[]? bytes = Bytes();
        if (journal is not IKeepsPhrase store || Parse(bytes) is not { } kept || !HasOldValues(kept)) return;
        store.EraseOldValues();
        lock (Writing)
        {
            // A value that was written meanwhile has a cleaning of its own.
            if (Bytes().AsSpan().SequenceEqual(bytes)) store.TryReplaceSetting(StoreKeys.Person, bytes, JsonText.Write(kept.With(IsClean, true)));
        }
    }

    private bool HasOldValues(Literal.Map kept) => journal is IKeepsPhrase && kept[IsClean] is null && kept[Secret] is null;

    private bool IsToSplit(Literal.Map kept) => KeyOfStore is not null && Decode(kept.Text(Secret)) is not null;

    // A whole key with another hash stays: it can be that of a store that was set aside.
    private bool IsKeyLeft(Literal.Map kept)
    {
        if (HasPhrase(kept) || kept[Key] is null) return false;
        if (KeyOfStore?.Read() is not { Length: > 0 } key) return false;
        return Fits(kept, key) || !IsKey(key);
    }

    private IKeyFile? KeyOfStore => (journal as IKeepsPhrase)?.RecoveryKey;

    private bool HasKey => KeyOfStore is { } file && IsKey(file.Read());

    private byte[]? Bytes() => journal.TryGetSetting(StoreKeys.Person, out var text) ? text.ToArray() : null;

    private static Literal.Map WithHalf(Literal.Map kept, byte[] hidden, byte[] key) =>
        kept.Without(Secret).With(Half, Convert.ToBase64String(Derivation.Xor(hidden, key))).With(Key, ContentHash.Of(key).ToString());

    private static bool Fits(Literal.Map kept, byte[] key) => IsKey(key) && kept.Text(Key) == ContentHash.Of(key).ToString();

    // Zeros are what an erasure leaves that was cut off.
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

    // Two callers that need a person first would make two, and one phrase would be lost.
    private static readonly Lock Writing = new();

    private const string Half = "half", IsClean = "clean", Key = "key", Secret = "secret";
    private const int KeyBytes = 32, AttemptsMax = 16;
}
