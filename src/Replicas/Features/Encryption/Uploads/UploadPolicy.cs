using Hhs.Actors.Objects;
using Hhs.Protocols;

namespace Hhs.Replicas;

/// <summary>Decides which entries a private object takes from peers, so that a removed member cannot fill the stores of the others.</summary>
/// <remarks>
/// <para>
/// An entry is valid by its own history, so a removed member can write on an old version without end. An entry is therefore taken only if
/// its sender is trusted, a current member has signed it, a trusted key has built on it, or it fits its author's allowance.
/// Members are trusted, and so are the peers that the user has chosen. So honest peers take all that the other has, and converge.
/// </para>
/// <para>
/// Other entries are skipped, which is no verdict. The sync goes on offering their successors, because one of those may be a member's.
/// Loading and importing bypass this class. Only the object's thread calls it. Source: docs/internals/sync.md#uploads-of-removed-members.
/// </para>
/// </remarks>
internal sealed class UploadPolicy
{
    private readonly LocalObject _local;
    private readonly PrivateObject _object;
    private readonly Predicate<KeyId> _isChosenPeer;
    private readonly CurrentMembers _members;
    private readonly UploadAllowances _allowances;
    private readonly VouchedHistory _history;
    private BoundedSet<string>? _skippedKeys;   // The latest authors and senders of skipped entries. Null until an entry is skipped.

    public UploadPolicy(LocalObject local, PrivateObject obj, Predicate<KeyId> isChosenPeer)
    {
        (_local, _object, _isChosenPeer) = (local, obj, isChosenPeer);
        _members = new(obj);
        _allowances = new(obj, _members, local.Journal);
        _history = new(obj.Scope.Log);
    }

    /// <summary>Like <see cref="LocalObject.Judge"/>, but skips entries. The sender is null if it has left.</summary>
    public ObjectProtocol.Judged Judge(IReadOnlyList<Entry> offered, Func<Entry, Judgement>? admit, KeyId? sender)
    {
        _members.Refresh();
        string? trustedSender = sender is { } key && IsTrusted(key) ? key.ToString() : null;
        if (trustedSender is not null && _skippedKeys is null) return _local.Judge(offered, admit);

        List<ObjectProtocol.Judged> results = [];
        List<(ContentHash, bool)> skipped = [];
        foreach (var entry in offered)
        {
            string? voucher = trustedSender ?? VoucherOf(entry);
            if (TryJudge(entry, admit, isVouched: voucher is not null) is { } result) results.Add(result);
            else skipped.Add((entry.Hash, Skip(entry, voucher, sender)));
        }
        _allowances.Save();
        return new(All(result => result.Admitted), All(result => result.Refused), All(result => result.Deferred)) { Skipped = skipped };

        T[] All<T>(Func<ObjectProtocol.Judged, IEnumerable<T>> part) => [.. results.SelectMany(part)];
    }

    /// <summary>Returns true, once, if an author or sender of skipped entries has become a member, for example by an undone removal.</summary>
    public bool TakeRetry()
    {
        if (_skippedKeys is null) return false;
        _members.Refresh();
        if (!_skippedKeys.Any(_members.Contains)) return false;
        _skippedKeys = new(SkippedKeysMax);
        return true;
    }

    // Returns null if the entry must be skipped.
    private ObjectProtocol.Judged? TryJudge(Entry entry, Func<Entry, Judgement>? admit, bool isVouched)
    {
        var log = _object.Scope.Log;
        if (!entry.Header.PrevEntryHashes.All(log.Contains)) return null;
        _history.Remove(entry.Hash);
        // The validation refuses an entry with a false signer, or without an author.
        bool isFree = isVouched || log.Contains(entry.Hash) || _members.ClaimedSignerOf(entry) is not null;
        var account = !isFree && CurrentMembers.AuthorOf(entry) is { } author ? _allowances.Of(author) : null;
        if (account?.HasRoomFor(entry) == false) return null;

        var result = _local.Judge([entry], admit);
        if (!log.TryIndex(entry.Hash, out int admitted)) return result;
        _members.OnAdmitted(admitted);
        if (account is not null) _allowances.Charge(account, _local.Unstored[^1]);
        return result;
    }

    // Returns true if the entry is wanted, and lacks only its history.
    private bool Skip(Entry entry, string? voucher, KeyId? sender)
    {
        _skippedKeys ??= new(SkippedKeysMax);
        if ((voucher ?? _members.VerifiedSignerOf(entry)) is { } trusted)
        {
            _history.Vouch(entry.Header.PrevEntryHashes, trusted);
            return true;
        }
        _history.AddSkipped(entry.Header);
        if (CurrentMembers.AuthorOf(entry) is { } author && !_members.Contains(author)) _skippedKeys.Add(author);
        if (sender is { } key) _skippedKeys.Add(key.ToString());
        return false;
    }

    // The key is checked again, or a member could vouch for entries that she delivers after her removal.
    private string? VoucherOf(Entry entry) => _history.VoucherOf(entry.Hash) is { } key && IsTrusted(KeyId.Parse(key)) ? key : null;

    // Only a card shows that a chosen peer was a member, because its device signs it. A removal or strike can name anybody's key.
    private bool IsTrusted(KeyId key) => (_isChosenPeer(key) && !_object.HasDevice(key.ToString())) || _members.Contains(key.ToString());

    private const int SkippedKeysMax = 16;
}
