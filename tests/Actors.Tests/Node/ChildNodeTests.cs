using System.Net;
using System.Net.Sockets;
using System.Threading.Channels;
using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Akka.Pattern;
using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Actors.Settings;
using Hhs.Actors.Transport;
using Hhs.Sqlite;

namespace Hhs.Actors.Tests.Node;

/// <summary>A node as the child of an app's actor: its failures, and its restarts.</summary>
public sealed class ChildNodeTests : IAsyncDisposable
{
    private readonly ActorSystem _system = ActorSystem.Create("app", LogProbe.Config);
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("hhs-child-");
    private readonly Channel<HhsNode> _nodes = Channel.CreateUnbounded<HhsNode>();
    private readonly Channel<Exception> _failures = Channel.CreateUnbounded<Exception>();
    private readonly ExclusiveTransport _transport = new();

    public async ValueTask DisposeAsync()
    {
        await _system.Terminate();
        _folder.Delete(recursive: true);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_failed_start_is_logged_and_reaches_the_caller_and_the_supervisor()
    {
        using var other = new TcpListener(IPAddress.Loopback, 0);
        other.Start();
        var log = new LogProbe(_system);
        var parent = StartParent(new() { Listen = [new($"tcp://{other.LocalEndpoint}")] }, _ => Directive.Restart);

        var answer = await parent.Ask<Status.Failure>(NodeProtocol.GetReady.Instance, Hang.Wait);

        Assert.IsType<TransportException>(answer.Cause);
        Assert.IsType<TransportException>(await _failures.Reader.ReadAsync());
        await log.Says("The node cannot start: cannot listen on");
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData("default")]
    [InlineData("on failure")]
    [InlineData("on stop")]
    public async Task A_node_runs_once_its_address_is_free(string supervision)
    {
        _transport.IsTaken = true;
        var (soon, log) = (TimeSpan.FromMilliseconds(10), new LogProbe(_system));
        StartParent(Stored, wrap: node => supervision switch
        {
            "on failure" => BackoffSupervisor.Props(Backoff.OnFailure(node, "node", soon, soon, 0, -1)),
            "on stop" => BackoffSupervisor.Props(Backoff.OnStop(node, "node", soon, soon, 0, -1).WithDefaultStoppingStrategy()),
            _ => node,
        });
        await log.Says("The node cannot start");

        _transport.IsTaken = false;

        Assert.Null(await (await _nodes.Reader.ReadAsync()).WhyNotReadyAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_node_that_cannot_start_pauses_before_it_is_restarted()
    {
        _transport.IsTaken = true;
        var clock = System.Diagnostics.Stopwatch.StartNew();
        StartParent(Stored);

        await _failures.Reader.ReadAsync();

        Assert.True(clock.Elapsed >= TimeSpan.FromSeconds(1));
        Assert.Equal([1, 1, 30, 30], new[] { 0, 9, 10, int.MaxValue }.Select(restarts => NodeFailure.PauseAfter(restarts).TotalSeconds));
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_restart_under_writes_keeps_every_acknowledged_write_and_ends_the_former_facade(bool restartsParent)
    {
        var parent = StartParent(Stored, _ => Directive.Restart);
        var node = await _nodes.Reader.ReadAsync();
        List<string> acknowledged = [];
        for (int round = 0; round < 3; round++)
        {
            var map = node.Map<Item>("items");
            acknowledged.Add(await map.AddAsync(new("before")));
            Task<string>[] writes = [.. Enumerable.Range(0, 20).Select(_ => map.AddAsync(new("during")))];

            parent.Tell(restartsParent ? new InvalidOperationException("a bug of the app") : new KillChild());

            foreach (var write in writes)
            {
                if (await Record.ExceptionAsync(() => write) is null) acknowledged.Add(await write);
            }
            var former = node;
            node = await _nodes.Reader.ReadAsync();
            await Assert.ThrowsAsync<ObjectDisposedException>(() => map.AddAsync(new("after")));
            await Assert.ThrowsAsync<ObjectDisposedException>(() => former.Map<Item>("other").AddAsync(new("after")));
            Assert.Equal("the node has been stopped", await former.WhyNotReadyAsync());
            await former.DisposeAsync();
        }
        foreach (string key in acknowledged) Assert.NotNull(await node.Map<Item>("items").GetAsync(key));
        Assert.Equal(restartsParent ? 0 : 3, _failures.Reader.Count);   // No start has failed for a lock or an address that was still held.
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_store_that_the_app_has_opened_outlasts_a_restart_of_the_node()
    {
        var parent = StartParent(new() { Store = SqliteJournal.Open(Path.Combine(_folder.FullName, "own.db")) }, _ => Directive.Restart);
        string key = await (await _nodes.Reader.ReadAsync()).Map<Item>("items").AddAsync(new("bread"));

        parent.Tell(new KillChild());

        Assert.Equal(new("bread"), await (await _nodes.Reader.ReadAsync()).Map<Item>("items").GetAsync(key));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_stopped_child_releases_its_folder_and_its_address()
    {
        var parent = StartParent(Stored);
        await _nodes.Reader.ReadAsync();

        Assert.True(await parent.GracefulStop(Hang.Wait));

        await using var next = await HhsNode.StartInAsync(_system, Stored);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_start_fails_with_the_exception_of_the_objects_actor_and_logs_nothing()
    {
        var log = new LogProbe(_system);

        var failure = await Assert.ThrowsAsync<ConfigurationException>(
            () => HhsNode.StartInAsync(_system, new() { Registry = _ => Props.Create<Misconfigured>() }));

        Assert.Equal("two settings conflict", failure.Message);
        _system.Log.Info("the end");
        await log.Says("the end");
        Assert.DoesNotContain(log.Since(0), line => !line.StartsWith("Info", StringComparison.Ordinal));
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData("journal")]
    [InlineData("mesh")]
    [InlineData("objects")]
    public async Task A_node_is_not_ready_when_an_actor_that_it_needs_has_stopped(string name)
    {
        await using var node = await HhsNode.StartInAsync(_system, new());

        _system.ActorSelection($"/user/hhs/{name}").Tell(PoisonPill.Instance);

        await Eventually.Holds(async () => await node.WhyNotReadyAsync() == $"the node's actor '{name}' has stopped", "the node says why");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_supervised_node_starts_again_when_an_actor_that_it_needs_has_stopped()
    {
        StartParent(Stored);
        var node = await _nodes.Reader.ReadAsync();

        _system.ActorSelection(node.Runtime.Actor, "objects").Tell(PoisonPill.Instance);

        Assert.Null(await (await _nodes.Reader.ReadAsync()).WhyNotReadyAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_message_that_makes_the_node_throw_does_not_restart_it()
    {
        StartParent(Stored);
        var node = await _nodes.Reader.ReadAsync();

        node.Runtime.Actor.Tell(new NodeProtocol.SignSnapshot(null!));

        await node.Map<Item>("items").AddAsync(new("bread"));
        Assert.Equal(0, _failures.Reader.Count);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_failed_store_of_one_node_leaves_another_node_of_the_system_ready()
    {
        var store = SqliteJournal.Open(Path.Combine(_folder.FullName, "own.db"));
        await using var healthy = await HhsNode.StartInAsync(_system, new());
        await using var failing = await HhsNode.StartInAsync(_system, new() { Store = store });
        var journal = await _system.ActorSelection("/user/hhs-2/journal").ResolveOne(Hang.Wait);

        // The event stream gives each subscriber the event with its publisher as the sender.
        foreach (var node in new[] { healthy, failing }) node.Runtime.Actor.Tell(new JournalProtocol.JournalFailed(JournalFault.Locked, "broken"), journal);

        Assert.Equal("broken", await failing.WhyNotReadyAsync());
        Assert.Null(await healthy.WhyNotReadyAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_node_that_starts_after_another_was_disposed_gets_the_same_path()
    {
        for (int round = 0; round < 5; round++)
        {
            await using var node = await HhsNode.StartInAsync(_system, new());
            Assert.Equal("hhs", node.Runtime.Actor.Path.Name);
        }
    }

    private HhsSettings Stored => new() { DataDirectory = _folder.FullName, Listen = [new("only://here")], ExtraTransports = [_transport] };

    private IActorRef StartParent(HhsSettings settings, Func<Exception, Directive>? decide = null, Func<Props, Props>? wrap = null)
    {
        Func<IActorRef, Props> child = self => (wrap ?? (node => node))(HhsNode.Props(settings, self));
        var strategy = new OneForOneStrategy(failure =>
        {
            _failures.Writer.TryWrite(failure);
            return (decide ?? SupervisorStrategy.DefaultDecider.Decide)(failure);
        });
        return _system.ActorOf(Props.Create(() => new Parent(child, _nodes.Writer), strategy));
    }

    private sealed record Item(string Name);

    private sealed record KillChild;

    private sealed class Parent : ReceiveActor
    {
        public Parent(Func<IActorRef, Props> child, ChannelWriter<HhsNode> nodes)
        {
            var node = Context.ActorOf(child(Self), "sync");
            Receive<HhsNode>(nodes.TryWrite);
            Receive<Exception>(void (failure) => throw failure);
            Receive<KillChild>(_ => node.Tell(Kill.Instance));
            ReceiveAny(node.Forward);
        }
    }

    private sealed class Misconfigured : ReceiveActor
    {
        public Misconfigured() => throw new ConfigurationException("two settings conflict");
    }

    /// <summary>A transport with one address. Unlike a real port, no other test can take that address while it is free.</summary>
    private sealed class ExclusiveTransport : ITransport, ITransportListener
    {
        public volatile bool IsTaken;

        public string Scheme => "only";

        public Uri Address { get; } = new("only://here");

        public Task<ITransportListener> ListenAsync(Uri address, Action<IFrameConnection> accepted)
        {
            if (IsTaken) throw new TransportException("the address is in use");
            IsTaken = true;
            return Task.FromResult<ITransportListener>(this);
        }

        public Task<IFrameConnection> DialAsync(Uri address, CancellationToken cancel) => throw new NotSupportedException();

        public ValueTask DisposeAsync()
        {
            IsTaken = false;
            return default;
        }
    }
}
