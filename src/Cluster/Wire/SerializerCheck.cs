using Akka.Actor;
using Akka.Configuration;
using Akka.Serialization;

namespace Hhs.Cluster;

/// <summary>Checks that the serializers of Hhs and of the app do not replace each other.</summary>
/// <remarks>If two serializers have one id or name, Akka keeps the later one. The messages or stored events of the other would then be misread.</remarks>
internal static class SerializerCheck
{
    /// <param name="system">The app's actor system.</param>
    /// <param name="reference">The configuration with the serializers and bindings of Hhs.</param>
    /// <exception cref="ConfigurationException">The app uses an id, name or binding of Hhs. The message names it.</exception>
    public static void ThrowIfConflict(ExtendedActorSystem system, Config reference)
    {
        var own = SerializersIn(reference, system).Where(one => IsOwn(one.Serializer)).ToDictionary();
        foreach (var (name, other) in SerializersOf(system).Where(one => !IsOwn(one.Serializer)))
        {
            // The same name and id together are no accident: the app wraps the serializer.
            if (own.GetValueOrDefault(name)?.Identifier == other.Identifier) continue;
            if (own.ContainsKey(name)) throw new ConfigurationException($"{Serializers}.{name}: Hhs needs this name, so give {other.GetType()} another one");
            if (own.Values.Any(serializer => serializer.Identifier == other.Identifier))
            {
                throw new ConfigurationException(
                    $"{Serializers}.{name}: {other.GetType()} has the id {other.Identifier}, which Hhs uses between its nodes: give it another id");
            }
        }
        foreach (var (typeName, name) in reference.GetConfig(Bindings).AsEnumerable())
        {
            if (!own.TryGetValue(name.GetString(), out var expected)) continue;
            var bound = system.Serialization.FindSerializerForType(Type.GetType(typeName, throwOnError: true));
            if (bound.Identifier != expected.Identifier)
                throw new ConfigurationException($"{Bindings}: \"{typeName}\" is bound to {bound.GetType()}, but Hhs's nodes need {name.GetString()}");
        }
    }

    private static IEnumerable<(string Name, Serializer Serializer)> SerializersOf(ExtendedActorSystem system)
    {
        var setup = system.Settings.Setup.Get<SerializationSetup>();
        var inCode = setup.HasValue ? setup.Value.CreateSerializers(system) : [];
        return SerializersIn(system.Settings.Config, system).Concat(inCode.Select(details => (details.Alias, details.Serializer)));
    }

    // Akka does not list its instances, and only an instance knows its id. So this creates them again, as Akka does.
    private static IEnumerable<(string Name, Serializer Serializer)> SerializersIn(Config config, ExtendedActorSystem system)
    {
        foreach (var (name, typeName) in config.GetConfig(Serializers).AsEnumerable())
        {
            // Akka's own serializers have ids below 100, and some of them start a timer.
            if (Type.GetType(typeName.GetString()) is not { } type || type.Namespace?.StartsWith("Akka.", StringComparison.Ordinal) == true) continue;
            var settings = system.Settings.Config.GetConfig("akka.actor.serialization-settings").GetConfig(name);
            object[] arguments = settings.IsNullOrEmpty() ? [system] : [system, settings];
            yield return (name, (Serializer)Activator.CreateInstance(type, arguments)!);
        }
    }

    private static bool IsOwn(Serializer serializer) => serializer.GetType().Assembly == typeof(SerializerCheck).Assembly;

    private const string Bindings = "akka.actor.serialization-bindings";
    private const string Serializers = "akka.actor.serializers";
}
