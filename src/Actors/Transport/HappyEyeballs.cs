using System.Net;
using System.Net.Sockets;
using System.Runtime.ExceptionServices;

namespace Hhs.Actors;

/// <summary>Happy Eyeballs: tries the addresses of a host name concurrently, and uses the first connection that succeeds.</summary>
/// <remarks>
/// A plain socket tries the addresses one after the other, so one unreachable address would use up the whole dial timeout.
/// The system's resolver returns IPv4 and IPv6 addresses together. Source: RFC 8305, sections 4 and 5.
/// </remarks>
internal static class HappyEyeballs
{
    /// <summary>Opens a TCP connection.</summary>
    /// <param name="host">A host name or an IP address.</param>
    /// <param name="port">The remote port.</param>
    /// <param name="prepare">Sets the options of each socket before it connects.</param>
    /// <param name="cancel">Cancels all attempts.</param>
    /// <exception cref="SocketException">The name is unknown, or no address can be reached.</exception>
    public static async Task<Socket> ConnectAsync(string host, int port, Action<Socket> prepare, CancellationToken cancel)
    {
        if (IPAddress.TryParse(host, out var literal)) return await ConnectToAsync(literal, cancel).ConfigureAwait(false);
        var addresses = await Dns.GetHostAddressesAsync(host, cancel).ConfigureAwait(false);
        return await RaceAsync(addresses, ConnectToAsync, () => Task.Delay(HeadStart, CancellationToken.None), cancel).ConfigureAwait(false);

        async Task<Socket> ConnectToAsync(IPAddress address, CancellationToken token)
        {
            bool isUsable = address.AddressFamily == AddressFamily.InterNetwork || Socket.OSSupportsIPv6;
            if (!isUsable) throw new SocketException((int)SocketError.AddressFamilyNotSupported);
            var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
            try
            {
                prepare(socket);
                await socket.ConnectAsync(address, port, token).ConfigureAwait(false);
                return socket;
            }
            catch
            {
                socket.Dispose();
                throw;
            }
        }
    }

    /// <summary>
    /// Tries to connect to the addresses, and returns the first connection that succeeds.
    /// Attempts overlap: the next one starts as soon as an attempt fails, or after a short delay.
    /// </summary>
    /// <param name="addresses">The addresses, in the order that the system prefers.</param>
    /// <param name="connect">Makes one connection attempt.</param>
    /// <param name="headStart">Returns a task that completes when the next attempt is due.</param>
    /// <param name="cancel">Cancels all attempts.</param>
    internal static async Task<T> RaceAsync<T>(
        IReadOnlyList<IPAddress> addresses, Func<IPAddress, CancellationToken, Task<T>> connect, Func<Task> headStart, CancellationToken cancel)
        where T : IDisposable
    {
        using var attemptCancellation = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        var waiting = new Queue<IPAddress>(InterleaveFamilies(addresses).Take(AddressesMax));
        var running = new List<Task<T>>();
        SocketException? failure = null;
        try
        {
            while (waiting.Count + running.Count > 0)
            {
                cancel.ThrowIfCancellationRequested();
                if (waiting.TryDequeue(out var next)) running.Add(connect(next, attemptCancellation.Token));
                Task[] awaited = waiting.Count > 0 ? [.. running, headStart()] : [.. running];
                var first = await Task.WhenAny(awaited).ConfigureAwait(false);
                if (first is not Task<T> ended || !running.Remove(ended)) continue;
                try
                {
                    return await ended.ConfigureAwait(false);
                }
                catch (SocketException failed)
                {
                    if (failure is null || IsLocalError(failure)) failure = failed;
                }
            }
        }
        finally
        {
            await attemptCancellation.CancelAsync().ConfigureAwait(false);
            await Task.WhenAll(running.Cast<Task>()).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            foreach (var late in running.Where(attempt => attempt.IsCompletedSuccessfully)) (await late.ConfigureAwait(false)).Dispose();
        }
        ExceptionDispatchInfo.Throw(failure ?? new SocketException((int)SocketError.NoData));
        return default;
    }

    // Alternates between IPv6 and IPv4, starting with the preferred family.
    private static IEnumerable<IPAddress> InterleaveFamilies(IReadOnlyList<IPAddress> addresses) =>
        addresses.GroupBy(address => address.AddressFamily).SelectMany(family => family.Index()).OrderBy(indexed =>
            indexed.Index).Select(indexed => indexed.Item);

    // Returns true for an error that arises on this machine, such as "IPv6 is unavailable".
    // Such an error helps the user little, so it is reported only if no attempt failed for another reason.
    private static bool IsLocalError(SocketException failure) =>
        failure.SocketErrorCode is SocketError.NetworkUnreachable or SocketError.AddressNotAvailable or SocketError.AddressFamilyNotSupported;

    private const int AddressesMax = 16;
    private static readonly TimeSpan HeadStart = TimeSpan.FromMilliseconds(250);
}
