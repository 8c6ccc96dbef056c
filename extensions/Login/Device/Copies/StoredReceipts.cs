using Hhs.Actors.Journal;
using Hhs.Loop;
using Hhs.Replicas;

namespace Hhs.Login;

/// <summary>The receipts of one collection, with which the device proves to a restored server that entries were accepted before.</summary>
/// <remarks>
/// The latest receipt alone is not enough. It arrives before its entries, and proves nothing until the device has its heads.
/// A restored server also issues receipts that cover less than the earlier ones.
/// </remarks>
internal sealed class StoredReceipts(string name, IJournal journal)
{
    private List<LoginMessage.Receipt> _receipts = journal.TryGetSetting(Prefix + name, out var stored) ? Parse(stored.Span) : [];
    private bool _isStored = true;

    /// <summary>The receipts, oldest first.</summary>
    public IReadOnlyList<LoginMessage.Receipt> All => _receipts;

    /// <summary>Stores the added receipts of several collections in one commit. Returns the store's error, or null on success.</summary>
    public static Reject? Store(SettingsBuffer settings, IEnumerable<StoredReceipts> collections)
    {
        var changed = collections.Where(each => !each._isStored).Distinct().ToList();
        var error = OpenObjects.TryStore(() => settings.Write(changed.Select(each => each.Setting)));
        foreach (var each in changed) each._isStored = error is null;
        return error;
    }

    /// <summary>Adds a receipt, and drops those that are no longer needed. Call <see cref="Store"/> afterwards.</summary>
    /// <param name="receipt">The new receipt.</param>
    /// <param name="log">The collection's log, or null if it has not arrived.</param>
    public void Add(LoginMessage.Receipt receipt, DagLog? log)
    {
        if (!_receipts.Contains(receipt)) (_receipts, _isStored) = (Prune([.. _receipts, receipt], log ?? new()), false);
    }

    /// <summary>Adds a receipt for a log of which only the heads are known. If it returns false, load the log and call <see cref="Add"/>.</summary>
    public bool TryAdd(LoginMessage.Receipt receipt, Position heads)
    {
        if (_receipts.Contains(receipt)) return true;
        // A receipt for the heads proves the whole log, so the older ones are not needed.
        List<LoginMessage.Receipt> needed = [.. _receipts.Append(receipt).SkipWhile(each => !each.Heads.Equals(heads))];
        if (needed.Count is 0 or > AwaitedMax) return false;
        (_receipts, _isStored) = (needed, false);
        return true;
    }

    /// <summary>Returns the part of a log that the receipts prove.</summary>
    public DagVersion Covered(DagLog log) => log.VersionOf([.. _receipts.SelectMany(receipt => HeadsIn(log, receipt)).Distinct()]);

    /// <summary>The removal of the setting that holds the receipts.</summary>
    public (string Name, byte[]? Value) Removal => (Prefix + name, null);

    /// <summary>Returns the setting with only the receipts of the given log, and the newest one, whose entries may still be on their way.</summary>
    public (string Name, byte[]? Value) SettingFor(DagLog log) => _receipts.Count == 0
        ? Removal
        : (Prefix + name, ToBytes(_receipts.Where(receipt => receipt.Heads.Any(log.Contains) || receipt == _receipts[^1])));

    private (string Name, byte[]? Value) Setting => (Prefix + name, ToBytes(_receipts));

    private static byte[] ToBytes(IEnumerable<LoginMessage.Receipt> receipts)
    {
        var lines = new JsonBuffer();
        foreach (var receipt in receipts)
        {
            lines.Add(receipt.ToBytes());
            lines.Add(Separator);
        }
        return lines.Written.ToArray();
    }

    // Keeps each receipt that proves an entry which no newer receipt proves, and the newest of those whose heads are still to come.
    private static List<LoginMessage.Receipt> Prune(List<LoginMessage.Receipt> receipts, DagLog log)
    {
        var (kept, covered, awaited) = (new List<LoginMessage.Receipt>(), new List<DagVersion>(), 0);
        foreach (var receipt in Enumerable.Reverse(receipts))
        {
            int[] heads = HeadsIn(log, receipt);
            bool provesMore = heads.Any(head => !covered.Exists(version => log.Includes(version, head)));
            bool isAwaited = heads.Length < receipt.Heads.Count && awaited++ < AwaitedMax;
            if (provesMore) covered.Add(log.VersionOf(heads));
            if ((provesMore || isAwaited) && kept.Count < LoginMessage.Receipt.CountMax) kept.Insert(0, receipt);
        }
        return kept;
    }

    private static int[] HeadsIn(DagLog log, LoginMessage.Receipt receipt) =>
        [.. receipt.Heads.Select(head => log.TryIndex(head, out int entry) ? entry : -1).Where(entry => entry >= 0)];

    private static List<LoginMessage.Receipt> Parse(ReadOnlySpan<byte> bytes)
    {
        var receipts = new List<LoginMessage.Receipt>();
        foreach (var line in bytes.Split(Separator))
        {
            if (LoginMessage.TryRead(bytes[line], out var message) && message is LoginMessage.Receipt receipt) receipts.Add(receipt);
        }
        return receipts;
    }

    private const string Prefix = LoginDeviceKeys.Receipts;
    private const byte Separator = (byte)'\n';
    private const int AwaitedMax = LoginMessage.Receipt.CountMax / 2;
}
