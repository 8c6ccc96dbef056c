using Akka.Configuration;
using Akka.Dispatch;

namespace Hhs.Actors.Node;

/// <summary>Has the actors of a dispatcher share threads that do nothing else: as many as the section fork-join-executor says.</summary>
internal sealed class SharedThreadsDispatcher : MessageDispatcherConfigurator
{
    private readonly Dispatcher _dispatcher;

    public SharedThreadsDispatcher(Config config, IDispatcherPrerequisites prerequisites) : base(config, prerequisites)
    {
        int threads = ThreadPoolConfig.ScaledPoolSize(
            config.GetInt("fork-join-executor.parallelism-min"),
            config.GetDouble("fork-join-executor.parallelism-factor"),
            config.GetInt("fork-join-executor.parallelism-max"));
        _dispatcher = new(
            this,
            config.GetString("id"),
            config.GetInt("throughput"),
            null,
            new OwnThreads.Factory(threads),
            config.GetTimeSpan("shutdown-timeout"));
    }

    public override MessageDispatcher Dispatcher() => _dispatcher;
}
