using Hhs.Actors;
using Hhs.Login;

namespace Hhs.Hosting;

/// <summary>Holds the unverified receipts that a device has shown, until it gets access to their collection.</summary>
internal sealed class ShownReceipts(DeviceLink link)
{
    private readonly Dictionary<string, List<LoginMessage.Receipt>> _byName = new(StringComparer.Ordinal);
    private long _size;

    /// <summary>Adds a receipt. Only the latest receipts of each name are kept, because a device repeats them with each request.</summary>
    /// <exception cref="FrameFaultException">The device has shown more receipts than its collections can need.</exception>
    public void Add(LoginMessage.Receipt receipt)
    {
        List<LoginMessage.Receipt> kept = [.. Take(receipt.Name).Where(other => other != receipt).TakeLast(LoginMessage.Receipt.CountMax - 1), receipt];
        _byName[receipt.Name] = kept;
        _size += kept.Sum(SizeOf);
        if (_size > BaseBytes + (BytesPerName * link.Host.Options.NamesMax)) throw new FrameFaultException(RejectCode.OverLimit, "too many receipts");
    }

    /// <summary>Returns the receipts for a collection, and keeps them.</summary>
    public IReadOnlyList<LoginMessage.Receipt> Peek(string name) => _byName.GetValueOrDefault(name, []);

    /// <summary>Removes and returns the receipts for a collection.</summary>
    public IReadOnlyList<LoginMessage.Receipt> Take(string name)
    {
        link.Loop.AssertCurrent();
        if (!_byName.Remove(name, out var receipts)) return [];
        _size -= receipts.Sum(SizeOf);
        return receipts;
    }

    // Estimates the memory of a receipt in bytes.
    private static long SizeOf(LoginMessage.Receipt receipt) => 200 + (2 * receipt.Name.Length) + (32 * receipt.Heads.Count);

    private const long BaseBytes = 1 << 20, BytesPerName = 8 << 10;
}
