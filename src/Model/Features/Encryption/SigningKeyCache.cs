namespace Hhs.Model;

/// <summary>Finds the keys of received entries' authors before validation, so that their signatures can be verified in batches.</summary>
/// <remarks>
/// A guest's card often arrives in the same batch as her writes, so keys are also taken from cards that nobody has validated.
/// That gives no access: a key id is the hash of its key, and validation still looks for the card in the entry's history.
/// </remarks>
internal sealed class SigningKeyCache(PrivateObject obj)
{
    private readonly Dictionary<string, PublicKey> _received = [];

    /// <summary>Returns the key of the author that an untrusted payload names, or null if it is unknown. Remembers the keys on the payload's cards.</summary>
    public PublicKey? AuthorKeyOf(Literal.Map payload)
    {
        if (payload["change"] is Literal.Array { Items.Length: <= PrivateEntry.ChangesMax } changes) AddCards(changes);
        if (payload.Text(SignedPayload.Author) is not { } author) return null;
        if (_received.TryGetValue(author, out var key)) return key;
        return obj.Devices.Of(author) is { } history ? obj.Devices.KeyOf(history) : obj.Owners.GetValueOrDefault(author)?.Person;
    }

    private void AddCards(Literal.Array changes)
    {
        foreach (var change in changes.Items)
        {
            if ((change as Literal.Map)?["card"] is not Literal.Map card || SignedStatement.ReadKey(card.Text("device")) is not { } key) continue;
            if (_received.Count == KeysMax) _received.Clear();
            _received[key.KeyId.ToString()] = key;
        }
    }

    private const int KeysMax = 1_024;
}
