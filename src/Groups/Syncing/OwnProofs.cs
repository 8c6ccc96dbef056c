namespace Hhs.Groups;

/// <summary>Chooses the keys that this node proves in its status.</summary>
internal sealed class OwnProofs(GroupLogs logs, OwnKeys own, Joining joining)
{
    private readonly Dictionary<KeyId, KeyProof> _signed = [];
    private KeyProof? _phrase;

    /// <summary>A value that changes whenever the proofs or passes do, although the roster has not.</summary>
    public (int Keys, KeyId? Link, KeyProof? Phrase) Version => (own.All.Count, joining.NeededLink?.KeyId, _phrase);

    /// <summary>The request for this device's card that its phrase has signed, while its line lacks the pinned seal.</summary>
    public ReadOnlyMemory<byte>? KeptCard => joining.AwaitsPin ? logs.Diary.Find(Note.OwnCard) : default(ReadOnlyMemory<byte>?);

    /// <summary>Proves a recovery phrase until this device is in. The proof is not stored, because the device may be stolen later.</summary>
    public void Show(SecretKey phrase) => _phrase = KeyProof.Create(phrase, logs.Group, own.Node.KeyId);

    public void Advance()
    {
        if (own.IsIn && !joining.AwaitsPin) _phrase = null;
    }

    /// <summary>Returns the proofs of the further member keys that the roster has. Any other would tie the node to its user's other groups.</summary>
    public KeyProof[] OfMembers() => [.. FurtherKeys.Where(IsInRoster).TakeLast(MessageCodec.ProofsMax).Select(ProofOf)];

    /// <summary>Returns the proofs by which a device that is not in asks for the roster.</summary>
    /// <param name="isChosen">True for the sealer, or a peer that this node has chosen. Only they see the keys that the roster may have by now.</param>
    public KeyProof[] Passes(bool isChosen)
    {
        var keys = isChosen && !own.IsIn ? FurtherKeys.Where(key => !IsInRoster(key)) : [];
        var proofs = keys.Append(joining.NeededLink).OfType<SecretKey>().Select(ProofOf);
        return [.. proofs.Append(_phrase).OfType<KeyProof>().TakeLast(MessageCodec.ProofsMax)];
    }

    private IEnumerable<SecretKey> FurtherKeys => own.All.Skip(1).Select(key => key.Signing);

    private bool IsInRoster(SecretKey key) => logs.Roster.FindReader(key.KeyId) is not null;

    private KeyProof ProofOf(SecretKey key) =>
        _signed.TryGetValue(key.KeyId, out var known) ? known : _signed[key.KeyId] = KeyProof.Create(key, logs.Group, own.Node.KeyId);
}
