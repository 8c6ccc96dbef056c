using System.Runtime.CompilerServices;

namespace Hhs.Replicas;

/// <summary>A reference that no serializer follows. A message holds its handle, store or key in it, so that a copy of the message has none.</summary>
/// <remarks>Hyperion copies all fields, even those with <see cref="NonSerializedAttribute"/>. So this class has no field of its own.</remarks>
internal sealed class ProcessLocal<T> where T : class
{
    // With T as the value, the trimmer would demand a constructor of it.
    private static readonly ConditionalWeakTable<ProcessLocal<T>, object> Targets = [];

    public static ProcessLocal<T> Of(T? target)
    {
        var reference = new ProcessLocal<T>();
        if (target is not null) Targets.Add(reference, target);
        return reference;
    }

    /// <summary>The object, or null in a copy.</summary>
    internal T? Target => Targets.TryGetValue(this, out var target) ? (T)target : null;
}
