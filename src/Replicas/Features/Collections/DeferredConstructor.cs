using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Hhs.Replicas;

/// <summary>
/// Deserializes an object whose constructor has parameters. It first collects all values from the JSON, and then runs the constructor and the setters.
/// </summary>
/// <remarks>
/// System.Text.Json allows a constructor to be replaced only by a factory without parameters.
/// So the factory returns an uninitialized object, and the constructor runs on that object when its JSON has ended.
/// The app's code never sees the object before that.
/// Several threads can deserialize at once, because the values are collected separately for each object.
/// </remarks>
internal sealed class DeferredConstructor
{
    private readonly ConditionalWeakTable<object, PendingValues> _pending = [];
    private readonly ConstructorInfo _constructor;
    private readonly object?[] _defaultArguments;
    private readonly Action<object>? _onDeserializing;
    private readonly Action<object>? _onDeserialized;

    private DeferredConstructor(JsonTypeInfo type, ConstructorInfo constructor)
    {
        _constructor = constructor;
        _defaultArguments = new object?[constructor.GetParameters().Length];
        _onDeserializing = type.OnDeserializing;
        _onDeserialized = type.OnDeserialized;
    }

    /// <summary>
    /// Changes the JSON metadata of a type so that its constructor runs only after all its JSON properties have been read.
    /// The metadata must still be mutable.
    /// </summary>
    public static void Install(JsonTypeInfo type, ConstructorInfo constructor)
    {
        var deferred = new DeferredConstructor(type, constructor);
        foreach (var property in type.Properties) deferred.Intercept(property);
        // Make the serializer create new collections instead of filling existing ones.
        // The constructor has not run yet, so the object's collections do not exist.
        type.PreferredPropertyObjectCreationHandling = JsonObjectCreationHandling.Replace;
        // Set CreateObject only after the calls to Intercept. Setting it clears each property's AssociatedParameter, which Intercept reads.
        type.CreateObject = () => deferred.Allocate(type.Type);
        type.OnDeserializing = deferred.Begin;
        type.OnDeserialized = deferred.Finish;
    }

    private void Intercept(JsonPropertyInfo property)
    {
        var (get, set) = (property.Get, property.Set);
        var parameter = property.AssociatedParameter is { IsMemberInitializer: false } found ? found : null;
        if (parameter is { HasDefaultValue: true }) _defaultArguments[parameter.Position] = parameter.DefaultValue;
        bool isRead = set is not null || (parameter is not null && get is not null);
        if (!isRead) return;
        property.Set = (item, value) =>
        {
            // An object that is not in `_pending` is already constructed, so set its property directly.
            // This happens when the serializer fills the existing value of a property that has no setter.
            if (!_pending.TryGetValue(item, out var pending)) set?.Invoke(item, value);
            else if (parameter is not null) pending.Arguments[parameter.Position] = value;
            else pending.Properties.Add((set!, value));
        };
        if (!property.IsExtensionData || get is null) return;
        property.Get = item => _pending.TryGetValue(item, out var pending) ? pending.Properties.Find(each => each.Set == set).Value : get(item);
    }

    [UnconditionalSuppressMessage("Trimming", "IL2067", Justification = "The generated JSON code creates objects of this type.")]
    private object Allocate(Type type)
    {
        object item = RuntimeHelpers.GetUninitializedObject(type);
        _pending.Add(item, new([.. _defaultArguments], []));
        return item;
    }

    private void Begin(object item)
    {
        if (_onDeserializing is not null && !_pending.TryGetValue(item, out _)) _onDeserializing(item);
    }

    private void Finish(object item)
    {
        if (_pending.Remove(item, out var pending))
        {
            _constructor.Invoke(item, BindingFlags.DoNotWrapExceptions, null, pending.Arguments, null);
            _onDeserializing?.Invoke(item);
            foreach (var (set, value) in pending.Properties) set(item, value);
        }
        _onDeserialized?.Invoke(item);
    }

    private sealed record PendingValues(object?[] Arguments, List<(Action<object, object?> Set, object? Value)> Properties);
}
