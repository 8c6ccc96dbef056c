using Akka.Actor;
using Akka.Configuration;
using Akka.Dispatch;

namespace Hhs.Actors;

/// <summary>The dispatcher and the scheduler that all nodes share in an actor system of an app.</summary>
/// <remarks>
/// The app's defaults may not suit a node: a small dispatcher would be blocked by the store, and a test's scheduler stands still.
/// An actor system that was created for a node has no such extension, because its defaults are the node's.
/// </remarks>
internal sealed class GuestSystem : IExtension
{
    private GuestSystem(ActorSystem system)
    {
        system.Dispatchers.RegisterConfigurator(Dispatcher, new DispatcherConfigurator(DispatcherConfig, system.Dispatchers.Prerequisites));
        var scheduler = new TimerScheduler(Config.Empty, system.Log);
        system.WhenTerminated.ContinueWith(_ => scheduler.Dispose(), TaskScheduler.Default);
        Scheduler = scheduler;
    }

    public IScheduler Scheduler { get; }

    /// <summary>Marks the system as an app's. Further calls change nothing.</summary>
    public static void Enter(ActorSystem system) => system.WithExtension<GuestSystem, Provider>();

    /// <summary>Returns null unless a node has entered the system.</summary>
    public static GuestSystem? Find(ActorSystem system) => system.TryGetExtension<GuestSystem>(out var guest) ? guest : null;

    /// <summary>Returns the scheduler for a node's actors.</summary>
    public static IScheduler SchedulerOf(ActorSystem system) => Find(system)?.Scheduler ?? system.Scheduler;

    private sealed class Provider : ExtensionIdProvider<GuestSystem>
    {
        public override GuestSystem CreateExtension(ExtendedActorSystem system) => new(system);
    }

    public const string Dispatcher = "hhs-dispatcher";

    /// <summary>Runs actors on the thread pool of .NET, with Akka's default values.</summary>
    public static readonly Config DispatcherConfig = ConfigurationFactory.ParseString(
        $"""
        id = {Dispatcher}
        type = Dispatcher
        executor = default-executor
        throughput = 30
        throughput-deadline-time = 0ms
        shutdown-timeout = 1s
        mailbox-requirement = ""
        """);
}
