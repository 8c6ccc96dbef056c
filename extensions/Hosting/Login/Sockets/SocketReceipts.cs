using Hhs.Actors.Objects;
using Hhs.Login;
using Hhs.Protocols;
using Hhs.Replicas;

namespace Hhs.Hosting;

/// <summary>The receipts of one socket: those that the server issues for checked collections, and those that the device shows when it opens one.</summary>
/// <remarks>Each receipt goes out directly before the sync frame that it covers, so a device never holds accepted entries without a receipt.</remarks>
internal sealed class SocketReceipts(DeviceLink link, SocketRecovery recovery)
{
    private readonly ReceiptIssuer _issuer = new(link.Host.TokenKey);
    private readonly Dictionary<string, string> _topicsByName = new(StringComparer.Ordinal);
    // A collection stays here when the device loses access, because the session may still be sending its entries.
    private readonly Dictionary<string, Collection> _byTopic = new(StringComparer.Ordinal);

    /// <summary>Starts issuing receipts for a collection, and passes the device's own receipts to its object. Call it before the device may sync.</summary>
    public async Task OpenAsync(string name, ContentHash id, IEnumerable<LoginMessage.Receipt> shown)
    {
        string topic = id.ToString();
        if (_topicsByName.GetValueOrDefault(name) != topic) Close(name);
        _topicsByName[name] = topic;
        var valid = shown.Where(receipt => _issuer.Verify(id, receipt)).ToList();
        var heads = FindLostHeads(id, valid);
        _byTopic[topic] = new(name, id, valid.LastOrDefault(), heads ?? LostHeadsOf(id) ?? Position.Empty);
        if (heads is null) return;
        var handle = await link.Host.OpenAsync(id).On(link.Loop);
        await handle.SendAsync<ObjectProtocol.Applied>(new ObjectProtocol.ShowReceipt(link.Device.Key, heads), CancellationToken.None).On(link.Loop);
    }

    /// <summary>Starts a recovery if the device's receipts name saved entries that the store lacks, which proves that a backup was restored.</summary>
    /// <remarks>
    /// Call it before the server revokes a key of the device. The revocation would void the saved writes that have not come back yet,
    /// and a recovery postpones it.
    /// </remarks>
    public void NoticeRestore(ContentHash id, IEnumerable<LoginMessage.Receipt> shown) =>
        FindLostHeads(id, shown.Where(receipt => _issuer.Verify(id, receipt)));

    /// <summary>Returns the heads of the device's receipts if the store lacked some, or else none. Returns null for an object without a check.</summary>
    public Position? LostHeadsOf(ContentHash id) => _byTopic.GetValueOrDefault($"{id}")?.LostHeads;

    /// <summary>Stops issuing receipts for a copy that the device drops.</summary>
    public void Close(string name)
    {
        if (_topicsByName.Remove(name, out string? topic)) _byTopic.Remove(topic);
    }

    /// <summary>Returns the receipts to write before the frame with these messages.</summary>
    public List<LoginMessage.Receipt> IssueFor(FrameMessage[] messages)
    {
        link.Loop.AssertCurrent();
        var receipts = new List<LoginMessage.Receipt>();
        foreach (var (topic, message) in messages)
        {
            if (!_byTopic.TryGetValue(topic, out var collection)) continue;
            foreach (var receipt in SharedReceipts.IssueFor(_issuer, collection.Name, collection.Id, message))
            {
                // The device has shown this receipt, so an announcement of heads need not repeat it.
                // A response with entries does, because a device with a full store may have kept the receipt only in memory.
                if (receipt == collection.Shown && ObjectSync.IsFrontier(message.Span)) continue;
                if (receipt != collection.LastReceipt) receipts.Add(receipt);
                collection.LastReceipt = receipt;
            }
        }
        return receipts;
    }

    // Returns the receipts' heads if the store lacks some of them, and starts a recovery unless damage explains that. Otherwise returns null.
    private Position? FindLostHeads(ContentHash id, IEnumerable<LoginMessage.Receipt> valid)
    {
        var heads = Position.Of([.. valid.SelectMany(receipt => receipt.Heads).Distinct()]);
        if (heads.All(head => link.Host.Journal.Contains(id, head))) return null;
        // If the store has quarantined damaged entries, the device sends them again, and that needs no recovery.
        // The heads are looked up again, because another device can have repaired the damage meanwhile.
        if (link.Host.Journal.QuarantinedOf(id) > 0 || heads.All(head => link.Host.Journal.Contains(id, head))) return heads;
        // Otherwise the store lacks accepted entries only after a restore, or if a deletion or a forgetting has just dropped the whole object.
        if (!link.Host.Journal.Contains(id, id)) return null;
        recovery.Apply(SocketEvent.LostReceipt);
        link.Host.Recovery.Start("a device has a receipt for writes that the store lacks", link.UserId);
        return heads;
    }

    private sealed record Collection(string Name, ContentHash Id, LoginMessage.Receipt? Shown, Position LostHeads)
    {
        public LoginMessage.Receipt? LastReceipt { get; set; }
    }
}
