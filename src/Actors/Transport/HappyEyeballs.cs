using System.Net;
using System.Net.Sockets;
using System.Runtime.ExceptionServices;

namespace Hhs.Actors.Transport;

/// <summary>Happy Eyeballs: connects to a name by the first of its addresses that answers.</summary>
/// <remarks>
/// A socket tries a name's addresses one after the other, so one that leads nowhere takes all the time that the dial has.
/// The system's resolver answers for both families at once. Source: RFC 8305, sections 4 and 5.
/// </remarks>
internal static class HappyEyeballs
{
    /// <summary>A TCP connection.</summary>
    /// <param name="host">A name or an IP address.</param>
    /// <param name="port">The port.</param>
    /// <param name="prepare">Sets the options of each socket before it connects.</param>
    /// <param name="cancel">Ends all attempts.</param>
    /// <exception cref="SocketException">The name is unknown, or no address can be reached.</exception>
    public static async Task<Socket> ConnectAsync(string host, int port, Action<Socket> prepare, CancellationToken cancel)
    {
        if (IPAddress.TryParse(host, out var only)) return await ConnectToAsync(only, cancel).ConfigureAwait(false);
        var addresses = await Dns.GetHostAddressesAsync(host, cancel).ConfigureAwait(false);
        return await RaceAsync(addresses, ConnectToAsync, () => Task.Delay(HeadStart, CancellationToken.None), cancel).ConfigureAwait(false);

        async Task<Socket> ConnectToAsync(IPAddress address, CancellationToken given)
        {
            bool isUsable = address.AddressFamily == AddressFamily.InterNetwork || Socket.OSSupportsIPv6;
            if (!isUsable) throw new SocketException((int)SocketError.AddressFamilyNotSupported);
            var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
            try
            {
                prepare(socket);
                await socket.ConnectAsync(address, port, given).ConfigureAwait(false);
                return socket;
            }
            catch
            {
                socket.Dispose();
                throw;
            }
        }
    }

    /// <summary>The first connection that is made. The next attempt begins when one has failed, or has had its head start.</summary>
    /// <param name="addresses">The addresses, in the order that the system prefers.</param>
    /// <param name="connect">Makes one attempt.</param>
    /// <param name="headStart">Waits for as long as an attempt runs alone.</param>
    /// <param name="cancel">Ends all attempts.</param>
    internal static async Task<T> RaceAsync<T>(
        IReadOnlyList<IPAddress> addresses, Func<IPAddress, CancellationToken, Task<T>> connect, Func<Task> headStart, CancellationToken cancel)
        where T : IDisposable
    {
        using var over = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        var waiting = new Queue<IPAddress>(ByTurns(addresses).Take(AddressesMax));
        var running = new List<Task<T>>();
        SocketException? failure = null;
        try
        {
            while (waiting.Count + running.Count > 0)
            {
                cancel.ThrowIfCancellationRequested();
                if (waiting.TryDequeue(out var next)) running.Add(connect(next, over.Token));
                Task[] awaited = waiting.Count > 0 ? [.. running, headStart()] : [.. running];
                var first = await Task.WhenAny(awaited).ConfigureAwait(false);
                if (first is not Task<T> ended || !running.Remove(ended)) continue;
                try
                {
                    return await ended.ConfigureAwait(false);
                }
                catch (SocketException failed)
                {
                    if (failure is null || IsOfThisMachine(failure)) failure = failed;
                }
            }
        }
        finally
        {
            await over.CancelAsync().ConfigureAwait(false);
            await Task.WhenAll(running.Cast<Task>()).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            foreach (var late in running.Where(attempt => attempt.IsCompletedSuccessfully)) (await late.ConfigureAwait(false)).Dispose();
        }
        ExceptionDispatchInfo.Throw(failure ?? new SocketException((int)SocketError.NoData));
        return default;
    }

    // IPv6 and IPv4 take turns, and the preferred family begins.
    private static IEnumerable<IPAddress> ByTurns(IReadOnlyList<IPAddress> addresses) =>
        addresses.GroupBy(address => address.AddressFamily).SelectMany(family => family.Index()).OrderBy(one => one.Index).Select(one => one.Item);

    // "No IPv6 here" says less to a person than the answer of the other machine.
    private static bool IsOfThisMachine(SocketException failure) =>
        failure.SocketErrorCode is SocketError.NetworkUnreachable or SocketError.AddressNotAvailable or SocketError.AddressFamilyNotSupported;

    private const int AddressesMax = 16;
    private static readonly TimeSpan HeadStart = TimeSpan.FromMilliseconds(250);
}
