using Akka.Actor;
using Akka.Configuration;
using Akka.Dispatch;
using Hhs.Actors.Settings;

namespace Hhs.Actors.Node;

/// <summary>Adds the dispatchers for a node's actors to an actor system.</summary>
/// <remarks>
/// A dispatcher that the system already configures is kept, unless it is a pinned dispatcher (one thread per actor).
/// The dispatchers are registered individually, and not as a fallback configuration. A new fallback would make Akka rebuild its serializers,
/// and lose the serializers that the app has added since the start.
/// </remarks>
internal static class NodeDispatchers
{
    public static void AddTo(ActorSystem system)
    {
        var dispatchers = system.Dispatchers;
        foreach (string id in (string[])["hhs.journal.dispatcher", "hhs.objects.dispatcher"])
        {
            bool exists = dispatchers.HasDispatcher(id);
            var section = system.Settings.Config.HasPath(id) ? system.Settings.Config.GetConfig(id) : HhsSettings.Reference.GetConfig(id);
            bool isPinned = section.GetString("type") == "PinnedDispatcher";
            if (exists && !isPinned) continue;
            var config = ConfigurationFactory.ParseString($"id = {id}\nexecutor = fork-join-executor")
                .WithFallback(section)
                .WithFallback(dispatchers.DefaultDispatcherConfig);
            MessageDispatcherConfigurator configurator = isPinned
                ? new DedicatedThreadDispatcher(config, dispatchers.Prerequisites)
                : new DispatcherConfigurator(config, dispatchers.Prerequisites);
            dispatchers.RegisterConfigurator(id, configurator);
        }
    }
}
