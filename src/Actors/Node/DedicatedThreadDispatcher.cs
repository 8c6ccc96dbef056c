using Akka.Configuration;
using Akka.Dispatch;

namespace Hhs.Actors;

/// <summary>Configures a dispatcher that gives each actor a dedicated thread.</summary>
internal sealed class DedicatedThreadDispatcher(Config config, IDispatcherPrerequisites prerequisites) : MessageDispatcherConfigurator(config, prerequisites)
{
    public override MessageDispatcher Dispatcher() =>
        new Dispatcher(this, Config.GetString("id"), Config.GetInt("throughput"), null, new DedicatedThreads.Factory(1),
            Config.GetTimeSpan("shutdown-timeout"));
}
