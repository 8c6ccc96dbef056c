using Hhs.Loop;

namespace Hhs.Simulation.Tests.Peers;

/// <summary>A connection between two peers: ordered and reliable, until it breaks or one direction falls silent.</summary>
internal sealed class Wire
{
    private readonly World _world;
    private readonly double _latencyMs;

    public Wire(World world, string one, string other)
    {
        (_world, _latencyMs) = (world, 1 + (world.Random.NextDouble() * 60));
        (One, Other) = (new(this, one), new(this, other));
        (One.Far, Other.Far) = (Other, One);
    }

    /// <summary>The end of who has dialled.</summary>
    public End One { get; }

    public End Other { get; }

    public bool IsOver { get; private set; }

    /// <summary>Called with who has got a frame that is not as it was sent, and what was done to it, when the connection goes on as if nothing had happened.</summary>
    public Action<string, string>? Unnoticed { get; init; }

    /// <summary>The connection is gone, with what is under way.</summary>
    public void Break()
    {
        if (IsOver) return;
        IsOver = true;
        One.Ended();
        Other.Ended();
    }

    /// <summary>One end: what it sends arrives at the other.</summary>
    internal sealed class End(Wire wire, string owner) : IFrameTransport
    {
        private readonly Queue<byte[]> _arrived = [];
        private TaskCompletionSource<byte[]?>? _reader;
        private TimeSpan _last;
        private bool _isClosed;
        private int _passed;

        /// <summary>Who has it.</summary>
        public string Owner => owner;

        public End Far { get; set; } = null!;

        /// <summary>Whether what it sends gets lost, and nobody is told.</summary>
        public bool IsSilent { get; set; }

        /// <summary>By how much slower it is than others.</summary>
        public int Slowness { get; set; } = 1;

        /// <summary>Room that those frames take which it has sent and the other end has not taken.</summary>
        public int UnderWay { get; private set; }

        /// <summary>Whether somebody on the way sends its next frame twice.</summary>
        public bool IsRepeated { get; set; }

        /// <summary>Which of its frames somebody on the way changes, from 0; null for none.</summary>
        public int? TamperedFrame { get; set; }

        /// <summary>Told of each frame that it has sent or was sent.</summary>
        public Action<int>? Passed { get; set; }

        public Task SendAsync(ReadOnlyMemory<byte> frame)
        {
            if (_isClosed || wire.IsOver) return Task.FromException(new IOException("the connection is closed"));
            var bytes = frame.ToArray();
            Passed?.Invoke(bytes.Length);
            UnderWay += bytes.Length + FrameCost;
            var at = wire._world.Now + TimeSpan.FromMilliseconds(wire._latencyMs);
            _last = (at > _last ? at : _last) + TimeSpan.FromTicks((long)bytes.Length * Slowness);   // 10 MB a second
            var sent = new TaskCompletionSource();
            wire._world.After(_last - wire._world.Now, () =>
            {
                if (wire.IsOver || IsSilent) return;
                UnderWay -= bytes.Length + FrameCost;
                if (_passed++ == TamperedFrame && bytes.Length > 0)
                {
                    bytes[wire._world.Random.Next(bytes.Length)] ^= (byte)(1 << wire._world.Random.Next(8));
                    MustEnd("changed");
                }
                if (IsRepeated)
                {
                    IsRepeated = false;
                    byte[] again = [.. bytes];
                    Far.Arrive(again);
                    MustEnd("repeated");
                }
                Far.Arrive(bytes);
                sent.SetResult();
            });
            return sent.Task;
        }

        public Task<byte[]?> ReceiveAsync()
        {
            if (_arrived.TryDequeue(out byte[]? next)) return Task.FromResult<byte[]?>(next);
            if (_isClosed || wire.IsOver) return Task.FromResult<byte[]?>(null);
            _reader = new();
            return _reader.Task;
        }

        public void Close(string why)
        {
            if (_isClosed) return;
            _isClosed = true;
            // What was sent before still arrives.
            var at = wire._world.Now + TimeSpan.FromMilliseconds(wire._latencyMs);
            wire._world.After((_last > at ? _last : at) - wire._world.Now, wire.Break);
        }

        public void Ended()
        {
            _arrived.Clear();
            Interlocked.Exchange(ref _reader, null)?.SetResult(null);
        }

        // Whoever has noticed has closed its end. What it sent before can be long on its way to a slow peer.
        private void MustEnd(string what) => wire._world.After(TimeSpan.FromSeconds(15), () => { if (!wire.IsOver && !Far._isClosed) wire.Unnoticed?.Invoke(Far.Owner, what); });

        private void Arrive(byte[] frame)
        {
            Passed?.Invoke(frame.Length);
            if (_reader is { } waiting)
            {
                _reader = null;
                waiting.SetResult(frame);
            }
            else _arrived.Enqueue(frame);
        }

        private const int FrameCost = 256;   // an array, a task and a place in a queue, however short it is
    }
}
