namespace Hhs.Model.Types.Sealed;

/// <summary>Decrypts single entries of an encrypted object. It supplies the payloads of the decrypted log, which are not kept in memory.</summary>
internal sealed class ContentReader(SealedObject obj, Keyring keys) : IPayloadSource
{
    /// <inheritdoc/>
    public Literal.Map PayloadOf(ContentHash entry) =>
        obj.Scope.Log.TryIndex(entry, out int number) && Decrypt(number, out var content, out _) == DecryptResult.Decrypted
        ? (Literal.Map)content!["do"]! : Literal.Map.Empty;

    /// <summary>Decrypts the content of an entry of the encrypted log. If this device lacks the key, it returns the id of that epoch instead.</summary>
    public DecryptResult Decrypt(int entry, out Literal.Map? said, out ContentHash? missingEpoch)
    {
        (said, missingEpoch) = (null, null);
        var payload = obj.Scope.PayloadOf(entry);
        if (payload["content"] is not Literal.Map content) return DecryptResult.Invalid;
        var epoch = ContentHash.Parse(content.Text("epoch"));
        if (keys.SeedOf(epoch) is not { } seed)
        {
            missingEpoch = epoch;
            return DecryptResult.NotYetReadable;
        }
        obj.Decryptions++;
        return ContentCipher.Decrypt(content.Text("text")!, seed, entry == 0 ? default
            : obj.Id, payload.Text(Identity.SignedPayload.Author)!, ContentHash.Parse(payload.Text("salt")), out said);
    }
}
