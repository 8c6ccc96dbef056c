using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using Hhs.Actors;
using Hhs.Actors.Node;
using Hhs.Actors.Settings;
using Hhs.Model.Json;

namespace Hhs.Bench;

/// <summary>One change at a time: from the call on one node until another is told of it, both with a store on disk, over WebSocket on 127.0.0.1.</summary>
/// <remarks>Beside it, by turns, what no way can do without: a flush of the same disk, a message to another socket, a flush there.</remarks>
internal static class LiveScenario
{
    public static async Task RunAsync(TextWriter output, int count)
    {
        string root = Directory.CreateTempSubdirectory("hhs-bench-live-").FullName;
        try
        {
            await using var ann = await HhsNode.StartAsync(new HhsSettings { DataDirectory = Path.Combine(root, "ann"), Listen = [new("ws://127.0.0.1:0")] });
            await using var bob = await HhsNode.StartAsync(new HhsSettings { DataDirectory = Path.Combine(root, "bob"), Peers = [ann.Address()] });
            var list = await ann.Objects.CreateAsync<SetHandle>();
            await list.AddAsync("the first");
            var copy = await bob.OpenAsync<SetHandle>(list.Id);
            using var bare = new Bare(root);
            using var over = new CancellationTokenSource();
            await using var changes = copy.ChangesAsync(over.Token).GetAsyncEnumerator(over.Token);
            async Task ToldAsync(string element)
            {
                do if (!await changes.MoveNextAsync()) throw new InvalidOperationException("no more changes");
                while (!changes.Current.Added.Any(added => added.Equals((Literal)element)));
            }

            var first = ToldAsync("subscribed");
            while (!first.IsCompleted)
            {
                await Task.Delay(Pause);
                await list.AddAsync("subscribed");
            }

            output.WriteLine("             p50 ms  p99 ms  processor ms");
            foreach (int some in (int[])[count / 4, count])   // the first warm up
            {
                Figures stored = new(), told = new(), least = new();
                for (int i = 0; i < some; i++)
                {
                    await Task.Delay(Pause);   // as people write, and nodes wait
                    told.Begin();
                    stored.Begin();
                    var arrived = ToldAsync($"element {some}-{i}");
                    await list.AddAsync($"element {some}-{i}");
                    stored.End();
                    await arrived;
                    told.End();
                    await Task.Delay(Pause);
                    least.Begin();
                    bare.Change();
                    least.End();
                }
                if (some < count) continue;
                output.WriteLine($"stored here {stored}");
                output.WriteLine($"told there  {told}");
                output.WriteLine($"the least   {least}");
            }
            await over.CancelAsync();
        }
        finally
        {
            Directory.Delete(root, recursive: true);
        }
    }

    /// <summary>Two files and a connection, each flushed and written to as seldom as a change allows.</summary>
    private sealed class Bare : IDisposable
    {
        private readonly FileStream _here, _there;
        private readonly Socket _client = new(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true }, _server;
        private readonly Thread _other;
        private readonly byte[] _change = new byte[500];

        public Bare(string root)
        {
            (_here, _there) = (File.Create(Path.Combine(root, "here")), File.Create(Path.Combine(root, "there")));
            using var listener = new Socket(SocketType.Stream, ProtocolType.Tcp);
            listener.Bind(new IPEndPoint(IPAddress.Loopback, 0));
            listener.Listen();
            _client.Connect(listener.LocalEndPoint!);
            _server = listener.Accept();
            _server.NoDelay = true;
            _other = new(() =>
            {
                var received = new byte[_change.Length];
                while (_server.Receive(received) > 0)
                {
                    Store(_there);
                    _server.Send([1]);
                }
            });
            _other.Start();
        }

        public void Change()
        {
            Store(_here);
            _client.Send(_change);
            _client.Receive(new byte[1]);
        }

        private void Store(FileStream file)
        {
            file.Write(_change);
            file.Flush(flushToDisk: true);
        }

        public void Dispose()
        {
            _client.Dispose();
            _other.Join();
            _server.Dispose();
            _here.Dispose();
            _there.Dispose();
        }
    }

    private sealed class Figures
    {
        private readonly List<double> _milliseconds = [];
        private long _began;
        private TimeSpan _used, _usedBefore;

        public void Begin() => (_began, _usedBefore) = (Stopwatch.GetTimestamp(), Environment.CpuUsage.TotalTime);

        public void End()
        {
            _milliseconds.Add(Stopwatch.GetElapsedTime(_began).TotalMilliseconds);
            _used += Environment.CpuUsage.TotalTime - _usedBefore;
        }

        public override string ToString()
        {
            _milliseconds.Sort();
            return string.Create(CultureInfo.InvariantCulture,
                $"{_milliseconds[_milliseconds.Count / 2],7:0.00} {_milliseconds[_milliseconds.Count * 99 / 100],7:0.00} "
                + $"{_used.TotalMilliseconds / _milliseconds.Count,13:0.00}");
        }
    }

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(10);
}
