using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Hhs.Actors.Journal;
using Hhs.Login;
using Hhs.Protocols;

namespace Hhs.Hosting;

/// <summary>Issues the marks of this instance's line, and starts a recovery if a device shows a mark that the store lacks.</summary>
/// <remarks>
/// Each mark is stored before any device gets it, so a crash is no restore. All sockets share the marks, and their rate is limited.
/// Any thread may call this class. Source: docs/protocol/recovery.md.
/// </remarks>
internal sealed class MarkIssuer(ILoginHost host, OldDataReporter oldData)
{
    private readonly Lock _lock = new(), _storeLock = new();
    private readonly LoginWorkQueue _commits = new(host);
    private readonly MarkLines _lines = new(host.Journal);
    private readonly TokenBucket _rateLimit = TokenBucket.Allowing(Burst, Interval);
    private readonly List<(AwaitedDevice Device, DateTimeOffset Time)> _active = [];   // The latest comes last.
    private readonly ConditionalWeakTable<byte[], StrongBox<long>> _numbersByPush = [];
    private volatile Issued? _newest;
    private long _begun;

    private sealed record Issued(long Number, StoreMark Mark);

    /// <summary>The newest stored mark, or null before the first.</summary>
    public StoreMark? Newest => _newest?.Mark;

    private TokenCipher Cipher => field ??= new(host.TokenKey);

    /// <summary>Notes that a device has sent or received entries, or has signed out. Returns the number of the first mark that covers this.</summary>
    public long OnActive(KeyId key, bool hasLeft = false)
    {
        var (device, now) = (new AwaitedDevice(AwaitedDevice.IdOf(key)) { HasLeft = hasLeft }, host.Time.GetUtcNow());
        lock (_lock)
        {
            _active.RemoveAll(other => other.Device.Id == device.Id || now - other.Time > AwaitedDevices.RecentPeriod);
            _active.Add((device, now));
            if (_active.Count > DevicesMax) _active.RemoveAt(0);
            return _begun + 1;
        }
    }

    /// <summary>Returns the number of a mark that covers a pushed change. The sockets that share the message's memory get the same number.</summary>
    /// <remarks>A message has only stored entries. So a store that lacks them also lacks each mark that was begun after the message was made.</remarks>
    public long NumberCovering(ReadOnlyMemory<byte> push)
    {
        long next = Interlocked.Read(ref _begun) + 1;
        if (!MemoryMarshal.TryGetArray(push, out var bytes)) return next;
        return _numbersByPush.GetOrAdd(bytes.Array!, static (_, number) => new(number), next).Value;
    }

    /// <summary>Returns true if the mark with this number, or a later one, is stored.</summary>
    public bool HasReached(long number) => _newest?.Number >= number;

    /// <summary>Makes sure that the mark with this number, or a later one, is stored. Returns false if the rate limit or the store prevents that.</summary>
    public async Task<bool> TryReachAsync(long number)
    {
        if (MayAdvanceTo(number)) await _commits.RunAsync(() => Advance(number)).ConfigureAwait(false);
        return HasReached(number);
    }

    /// <summary>Stores this line's first mark, if it has none yet. After a crash, that mark shows that this instance may have approved writes.</summary>
    public void StoreFirst()
    {
        if (_newest is null) Advance(1);
    }

    public LoginMessage.StoreMark Encrypt(StoreMark mark, DeviceVisit visit) => new(Cipher.Encrypt(mark with { Visit = visit }));

    /// <summary>Returns null if this server has not issued the mark.</summary>
    public StoreMark? Decrypt(LoginMessage.StoreMark shown) => Cipher.DecryptMark(shown.Text);

    /// <summary>Judges a device's mark. Returns true if the device is ahead of the store.</summary>
    public bool Judge(StoreMark mark)
    {
        if (_lines.Has(mark)) return false;
        using var delay = host.Recovery.DelayEnd();   // The recovery must not end before it has the mark's devices.
        host.Recovery.Start("a device has synced with a later state of this store", mark.Time);
        if (host.Recovery.Read().IsRunning) host.Recovery.Devices.Merge(mark.Devices);
        return true;
    }

    /// <summary>Reports it if another run of the server has used the store since the time of a restore's proof.</summary>
    public void OnRestoreProved(DateTimeOffset issued)
    {
        if (_lines.HasLater(issued, except: _newest?.Mark.Line)) oldData.OnEarlierRun(issued);
    }

    private bool MayAdvanceTo(long number)
    {
        lock (_lock) return (_newest?.Number ?? 0) < number && !_rateLimit.IsOverdrawn(host.Elapsed);
    }

    private Task Advance(long number)
    {
        lock (_storeLock)
        {
            if (MayAdvanceTo(number)) StoreNext();
        }
        return Task.CompletedTask;
    }

    private void StoreNext()
    {
        var (next, mark) = BeginMark();
        try
        {
            if (_newest is null) _lines.Trim();
            _lines.Put(mark);
            _newest = new(next, mark);
        }
        catch (Exception failure) when (failure is JournalException or ObjectDisposedException)
        {
            // A full store must still serve reads. The sockets ask again.
        }
    }

    private (long Number, StoreMark Mark) BeginMark()
    {
        var (now, last) = (host.Time.GetUtcNow(), _newest?.Mark);
        // Even if the clock goes back, a new mark must be later than those of this line, and those that the last recovery covers.
        var earlier = new[] { last?.Time ?? default, host.Recovery.Current.CoveredUntil }.Max();
        var time = now > earlier ? now : earlier.AddTicks(1);
        // The first mark of this run names its line. The time and the uptime make that name unique without randomness, so a simulation stays repeatable.
        string line = last?.Line ?? $"{now.UtcTicks:x}.{host.Elapsed.Ticks:x}";
        lock (_lock)
        {
            _rateLimit.Spend(Interval, host.Elapsed);
            return (++_begun, new(line, time, [.. _active.Select(active => active.Device)]));
        }
    }

    private const int Burst = 64, DevicesMax = 32;
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);
}
