using Hhs.Model.Dag;

namespace Hhs.Protocols.Tests.Sync;

/// <summary>A device's writes reach the server's object before their grant has reached its permissions.</summary>
public class EarlyWriteTests
{
    private readonly Star _star = new();
    private readonly Star.Device _device;
    private readonly Func<Entry, SyncInput?>? _store;

    public EarlyWriteTests()
    {
        _device = _star.Join(1)[0];
        _store = _star.Server.Judge;
    }

    [Theory]
    [InlineData(2, 0.5, false)]
    [InlineData(16, 0.5, false)]
    [InlineData(17, 0.5, true)]
    [InlineData(2, 1.5, true)]
    public void A_few_writes_that_wait_briefly_for_their_grant_are_not_downloaded_again(int writes, double seconds, bool isDownloadedAgain)
    {
        WriteWithoutGrant(writes);
        _star.Pass(TimeSpan.FromSeconds(seconds));

        StoreGrant();

        Assert.Equal(_device.Heads, _star.Server.Replica.Frontier);
        Assert.Equal(isDownloadedAgain, _device.Down.RequestCount > 0);
        Assert.True(_star.Server.Sync.IsIdle);
    }

    [Fact]
    public void The_writes_of_devices_beyond_the_limit_are_downloaded_again()
    {
        var devices = _star.Join(EarlyWrites.ChainsMax + 1);
        foreach (var device in devices) WriteWithoutGrant(2, device);

        StoreGrant();

        Assert.Equal(1 + (2 * devices.Length), _star.Server.Replica.Count);
        Assert.Equal([devices[^1]], devices.Where(device => device.Down.RequestCount > 0));
    }

    [Fact]
    public void The_grants_of_other_devices_do_not_prolong_the_wait()
    {
        WriteWithoutGrant(2);

        for (int i = 0; i < 6; i++)
        {
            _star.Server.Do(new SyncInput.RetryDeferred(_star.Server.Now));
            _star.Pass(TimeSpan.FromMilliseconds(200));
        }

        Assert.Equal(0, _star.Server.Sync.PendingPayloadBytes);
    }

    [Fact]
    public void An_entry_whose_device_has_left_is_still_stored_after_its_grant()
    {
        WriteWithoutGrant(1);
        _star.Server.Leave(_device.Id);

        StoreGrant();
        _star.Pass(TimeSpan.FromSeconds(2));

        Assert.Equal(_device.Heads, _star.Server.Replica.Frontier);
    }

    [Fact]
    public void A_write_is_still_stored_if_the_entry_that_it_waits_for_arrives_in_another_way()
    {
        WriteWithoutGrant(2);
        var first = _star.Server.Offered[0];
        _star.Server.Judge = _store;

        _star.Server.Replica.Add(first.Header, first.Payload);
        _star.Server.Do(new SyncInput.EntriesAdmitted([first.Hash], _star.Server.Now));
        _star.Pass(TimeSpan.FromSeconds(2));

        Assert.Equal(_device.Heads, _star.Server.Replica.Frontier);
    }

    [Fact]
    public void An_entry_that_merges_two_waiting_entries_is_offered_once_after_their_grants()
    {
        var (replica, start) = (_device.Host.Replica, _device.Heads);
        Header[] headers = [replica.Write("first grant", start), replica.Write("second grant", start), replica.Write("merge")];
        _star.Server.Judge = _ => null;
        _device.Host.Do(new SyncInput.EntriesAdmitted([.. headers.Select(header => header.Hash)], _device.Host.Now));
        _star.Deliver();
        foreach (var grant in headers[..2]) _star.Server.Do(new SyncInput.EntryDeferred(grant.Hash, _star.Server.Now));
        _star.Server.Offered.Clear();

        StoreGrant();
        _star.Pass(TimeSpan.FromSeconds(2));

        Assert.Equal(_device.Heads, _star.Server.Replica.Frontier);
        Assert.Single(_star.Server.Offered, entry => entry.Hash == headers[2].Hash);
    }

    // The object reports only the first entry, because the others lack their predecessor.
    private void WriteWithoutGrant(int count, Star.Device? device = null)
    {
        device ??= _device;
        List<Entry> offered = [];
        _star.Server.Judge = entry =>
        {
            offered.Add(entry);
            return null;
        };
        Header[] headers = [.. Enumerable.Range(0, count).Select(number => device.Host.Replica.Write($"write {number} of {device.Id}"))];
        device.Host.Do(new SyncInput.EntriesAdmitted([.. headers.Select(header => header.Hash)], device.Host.Now));
        _star.Deliver();
        Assert.Equal(count, offered.Count);
        _star.Server.Judge = entry => entry.Hash == headers[0].Hash ? new SyncInput.EntryDeferred(entry.Hash, _star.Server.Now) : null;
        _star.Server.Do(new SyncInput.EntryDeferred(headers[0].Hash, _star.Server.Now));
        device.ClearMessages();
    }

    private void StoreGrant()
    {
        _star.Server.Judge = _store;
        _star.Server.Do(new SyncInput.RetryDeferred(_star.Server.Now));
        _star.Pass(TimeSpan.FromMilliseconds(200));
    }
}
