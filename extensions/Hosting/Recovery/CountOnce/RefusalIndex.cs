using Hhs.Login;

namespace Hhs.Hosting;

/// <summary>The writes of one object that the server has refused to any device. The limit of the stored refusals bounds it.</summary>
internal sealed class RefusalIndex
{
    private readonly HashSet<string> _ids = new(StringComparer.Ordinal);
    private readonly Dictionary<string, HashSet<string>> _idsByItem = new(StringComparer.Ordinal);
    private readonly Dictionary<string, string> _itemsByWithdrawal = new(StringComparer.Ordinal);

    /// <summary>The ids of the writes that were refused, as a whole or in part.</summary>
    public IReadOnlySet<string> Ids => _ids;

    public void Add(string writeId, ItemRefusal refusal)
    {
        if (AlreadySaved.EntryIn(refusal.Reason) is not null) return;
        _ids.Add(writeId);
        if (refusal.Key == "") return;
        _idsByItem.TryAdd(refusal.Key, []);
        _idsByItem[refusal.Key].Add(writeId);
        _itemsByWithdrawal[Withdrawals.KeyOfRemoval(writeId, refusal.Key)] = refusal.Key;
        _itemsByWithdrawal[Withdrawals.KeyOfUndo(writeId, refusal.Key)] = refusal.Key;
    }

    /// <summary>Returns the ids of an item's refused writes, or null if there are none.</summary>
    public IReadOnlySet<string>? FindIds(string itemKey) => _idsByItem.GetValueOrDefault(itemKey);

    /// <summary>Returns the key of the item that a withdrawal's key stands for. Any other key stands for itself.</summary>
    public string ItemOf(string key) => _itemsByWithdrawal.GetValueOrDefault(key, key);
}
