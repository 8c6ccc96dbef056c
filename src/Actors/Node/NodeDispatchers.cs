using Akka.Actor;
using Akka.Configuration;
using Akka.Dispatch;
using Hhs.Actors.Settings;

namespace Hhs.Actors;

/// <summary>Adds the dispatchers for a node's actors to an actor system.</summary>
/// <remarks>
/// A dispatcher that the system already configures is kept. But a pinned or fork-join dispatcher gets <see cref="DedicatedThreads"/>, which do not spin.
/// The dispatchers are registered individually, and not as a fallback configuration. A new fallback would make Akka rebuild its serializers,
/// and lose the serializers that the app has added since the start.
/// </remarks>
internal static class NodeDispatchers
{
    public static void AddTo(ActorSystem system)
    {
        var dispatchers = system.Dispatchers;
        var defaults = GuestSystem.Find(system) is null ? dispatchers.DefaultDispatcherConfig : GuestSystem.DispatcherConfig;
        foreach (string id in (string[])["hhs.journal.dispatcher", StoreThreads.Dispatcher, StoreThreads.ReadersDispatcher])
        {
            var section = system.Settings.Config.HasPath(id) ? system.Settings.Config.GetConfig(id) : HhsSettings.Reference.GetConfig(id);
            bool isPinned = section.GetString("type") == "PinnedDispatcher";
            int threads = section.GetString("type") == "ForkJoinDispatcher" ? section.GetInt("dedicated-thread-pool.thread-count") : 0;
            if (!isPinned && threads <= 0) continue;
            var config = ConfigurationFactory.ParseString($"id = {id}")
                .WithFallback(section)
                .WithFallback(defaults);
            MessageDispatcherConfigurator configurator = isPinned
                ? new DedicatedThreadDispatcher(config, dispatchers.Prerequisites)
                : new SharedThreadsDispatcher(config, dispatchers.Prerequisites, threads);
            dispatchers.RegisterConfigurator(id, configurator);
        }
    }
}
