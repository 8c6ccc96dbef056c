using Hhs.Replicas;

namespace Hhs.Hosting;

/// <summary>Finds the writes that a device has made after a refused one. The log lacks that order, because the device dropped the refused entry.</summary>
internal sealed class AuthorOrder(ReplicatedObject target)
{
    private readonly Dictionary<string, bool> _isRetired = new(StringComparer.Ordinal);

    public string AuthorOf(int entry) => target.Scope.PayloadOf(entry).Text(SignedPayload.Author) ?? "";

    /// <summary>Returns true if an entry is not older than a refused one, and can be from the same device.</summary>
    public bool MayFollow(int entry, int refused) => TimeOf(entry) >= TimeOf(refused) && MayShareDevice(entry, refused);

    /// <summary>The log does not say which key has replaced a retired one. So any key can be its successor.</summary>
    public bool MayShareDevice(int entry, int refused) => AuthorOf(entry) == AuthorOf(refused) || IsRetired(AuthorOf(refused));

    private long TimeOf(int entry) => target.Scope.StampOf(entry)?.Time ?? 0;

    private bool IsRetired(string author)
    {
        if (_isRetired.TryGetValue(author, out bool known)) return known;
        var heads = target.Scope.Log.FrontierVersion;
        return _isRetired[author] = KeyId.TryParse(author, out var key) && !(bool)new WriterMessages.MayWrite(key).Answer(target, heads);
    }
}
