using Hhs.Actors.Collections;
using Hhs.Actors.Objects;
using Hhs.Login;
using Hhs.Model.Json;
using Hhs.Replicas;
using static Hhs.Hosting.Tests.Login.Previews.RandomSales;

namespace Hhs.Hosting.Tests.Login.Previews;

/// <summary>One collection of <see cref="ApprovedItemTests"/>, as devices write and read it.</summary>
internal abstract class SalesCollection(string name)
{
    public string Name => name;

    public async Task OpenAsync(UserDevice device)
    {
        await device.Peer.Login.OpenAsync(Name, default);
        await device.SavedAsync(Name);
    }

    /// <summary>Writes an item as an unmodified app does.</summary>
    public abstract Task WriteAsync(UserDevice device, string key, Sale sale);

    /// <summary>Writes a random operation past the typed API.</summary>
    public abstract Task ForgeAsync(UserDevice device, RandomSales random);

    /// <summary>Returns all items, in the same order for every type. Items of a space's log and list have an empty key.</summary>
    public abstract Task<(string Key, T? Item)[]> ReadAsync<T>(UserDevice device) where T : notnull;
}

/// <summary>A map, list or log.</summary>
internal sealed class PlainSales(string kind, string name) : SalesCollection(name)
{
    public override async Task WriteAsync(UserDevice device, string key, Sale sale)
    {
        if (kind == "log") await (await device.LogAsync<Sale>(Name)).AppendAsync(sale);
        else await (await device.MapAsync<Sale>(Name)).PutAsync(key, sale);
        if (kind == "list") await (await device.ListAsync<Sale>(Name)).AddAsync(sale);
    }

    public override async Task ForgeAsync(UserDevice device, RandomSales random)
    {
        if (kind == "log")
        {
            var log = await (await device.LogAsync<Sale>(Name)).LogAsync();
            await log.AppendAsync(random.ForgedItem());
            return;
        }
        var record = await ((ReplicatedMap<Sale>)await device.MapAsync<Sale>(Name)).Stored.OpenAsync(default);
        bool changesOrder = kind == "list" && random.Pick(true, false, false, false) && await record.AskAsync<bool>(new ListMessages.HasOrder());
        await record.ApplyAsync(changesOrder ? new ListMessages.Move(random.Pick(random.Keys), 0) : new ObjectMessages.Operation(random.ForgedOperation()));
    }

    public override async Task<(string Key, T? Item)[]> ReadAsync<T>(UserDevice device) where T : default => kind switch
    {
        "map" => [.. (await (await device.MapAsync<T>(Name)).ToDictionaryAsync()).OrderBy(row => row.Key).Select(row => (row.Key, (T?)row.Value))],
        "list" => [.. (await (await device.ListAsync<T>(Name)).ToListAsync()).Select(row => (row.Key, (T?)row.Item))],
        _ => [.. (await (await device.LogAsync<T>(Name)).ReadAsync()).Select(row => ($"{row.Id}", row.Item))],
    };
}

/// <summary>A space with a map, a log and a list.</summary>
internal sealed class SalesSpace(string name) : SalesCollection(name)
{
    public override Task WriteAsync(UserDevice device, string key, Sale sale) => TillOf(device).TransactAsync((till, tx) => tx.Put(till.Orders, key, sale));

    public override Task ForgeAsync(UserDevice device, RandomSales random)
    {
        Literal.Map[] operations = [.. Enumerable.Range(0, random.Pick(1, 1, 2, 3)).Select(_ => random.ForgedOperation())];
        var (target, item) = (random.Pick("map", "map", "map", "log", "list"), random.ForgedItem());
        return TillOf(device).TransactAsync((till, tx) =>
        {
            if (target == "log") tx.Append(till.Sold.Log, item);
            else if (target == "list") tx.Insert(till.Queue.List, 0, item);
            else foreach (var operation in operations) tx.Do(till.Orders.Record, operation);
        });
    }

    public override Task<(string Key, T? Item)[]> ReadAsync<T>(UserDevice device) where T : default
    {
        var format = new ItemSerializer<T>(ItemOptions.ForWeb<T>(null));
        return TillOf(device).ReadAsync<(string, T?)[]>((till, now) =>
        [
            .. now.ItemsOf(new MapMember<T>(till.Orders.Record, format)).OrderBy(row => row.Key).Select(row => (row.Key, (T?)row.Value)),
            .. now.ItemsOf(new LogMember<T>(till.Sold.Log, format)).Select(item => ("", item)),
            .. now.ItemsOf(new ListMember<T>(till.Queue.List, format)).Select(item => ("", item)),
        ]);
    }

    private ReplicatedSpace<Till> TillOf(UserDevice device) =>
        new(Name, device.Peer.Device, _ => Task.FromResult(device.Peer.Identity.PublicKey), new(null, isServed: true));
}
