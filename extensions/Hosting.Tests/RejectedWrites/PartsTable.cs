using System.Runtime.CompilerServices;
using Hhs.Peer;
using Hhs.Replicas;

namespace Hhs.Hosting.Tests.Login.Replay;

/// <summary>The table <c>Part</c> in the map of a <see cref="PartsServer"/>, as a device uses it.</summary>
internal static class PartsTable
{
    public static ReplicatedMap<Part> TableOf(UserDevice device) =>
        Tables.GetValue(device, _ => new(PartsServer.Map, device.Peer.Device, new(ItemOptions.ForWeb<Part>(null))) { Table = new("Part") });

    public static async Task TransactAsync(this UserDevice device, Action<RowTransaction> write)
    {
        var map = TableOf(device).Stored;
        var transaction = new RowTransaction(map, PartsServer.Map);
        write(transaction);
        await transaction.End().WriteAsync(await map.OpenAsync(default), default);
    }

    private static readonly ConditionalWeakTable<UserDevice, ReplicatedMap<Part>> Tables = [];
}
