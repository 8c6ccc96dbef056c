using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Model.Types.Capabilities;
using Hhs.Model.Types.Counter;
using Hhs.Model.Types.GrowSet;
using Hhs.Model.Types.Log;
using Hhs.Model.Types.Record;
using Hhs.Model.Types.Register;
using Hhs.Model.Types.Sequence;
using Hhs.Model.Types.Set;
using Hhs.Model.Types.Space;
using Hhs.Model.Types.Text;

namespace Hhs.Replicas;

/// <summary>Creates the typed handles of the built-in types, from an untyped handle or from an object's name.</summary>
internal static class TypedHandles
{
    /// <summary>Returns the id of the built-in type that a handle class belongs to.</summary>
    /// <exception cref="ArgumentException">The class is not the handle of a built-in type.</exception>
    public static string TypeIdOf<THandle>() => Kinds.TryGetValue(typeof(THandle), out var kind) ? kind.TypeId
        : throw new ArgumentException($"{typeof(THandle).Name} is none of {string.Join(", ", Kinds.Keys.Select(handle => handle.Name))}");

    public static async Task<THandle> OfAsync<THandle>(ObjectHandle handle, CancellationToken cancel)
    {
        if (typeof(THandle) != typeof(SpaceHandle) || handle.TypeId.Length == 0) return (THandle)Kinds[typeof(THandle)].Wrap(handle);
        return (THandle)(object)new SpaceHandle(handle, await handle.AskAsync<SpaceCreate>(new SpaceMessages.GetCreate(), null, cancel).ConfigureAwait(false));
    }

    /// <summary>Opens or creates the object with a name, and returns its typed handle. See <see cref="INamedObjects.OpenAsync"/>.</summary>
    /// <exception cref="HhsException">The object has another type, or lacks the encryption or the permissions that it must have.</exception>
    public static async Task<THandle> NamedAsync<THandle>(
        INamedObjects objects, string name, Func<string, Literal.Map> create, bool isPrivate, CancellationToken cancel)
    {
        var target = await objects.Scope.RunAsync(stop => objects.OpenAsync(name, create, isPrivate, stop), cancel).ConfigureAwait(false);
        var found = target.Current.Object;
        var (wanted, actual) = (TypeIdOf<THandle>(), found.TypeId);
        bool hasArrived = actual.Length > 0;
        // Check the object's type. Skip the check while the type is PrivateType, the placeholder that an encrypted object shows until this
        // device becomes a member.
        if (hasArrived && actual != PrivateType.Id && TypeRegistry.BuiltIn.Describe(wanted) is { } type && TypeRegistry.BuiltIn.Describe(actual) != type)
        {
            bool isGroup = await GroupWait.IsKnownGroupAsync(found, cancel).ConfigureAwait(false);
            throw HhsException.Invalid($"'{name}' is {(isGroup ? "a group" : TypeTitles.Of(actual))}, not {type.Title}: take another name");
        }
        // The change stream of the returned handle must start at the present, whether the object is new or already existed.
        // A fresh handle ensures that, so `found` is not returned.
        var handle = new ObjectHandle(found.Host, found.Id) { TypeId = actual, ExpectedTypeId = hasArrived ? null : wanted };
        if (isPrivate) handle = handle.RequirePrivate();
        if (hasArrived) await handle.CheckPrivateAsync(cancel).ConfigureAwait(false);
        if (hasArrived) await objects.CheckAsync(name, handle, cancel).ConfigureAwait(false);
        return await OfAsync<THandle>(handle, cancel).ConfigureAwait(false);
    }

    private static readonly Dictionary<Type, (string TypeId, Func<ObjectHandle, object> Wrap)> Kinds = new()
    {
        [typeof(CapabilitiesHandle)] = (CapabilityType.Ours.TypeId, handle => new CapabilitiesHandle(handle)),
        [typeof(CounterHandle)] = (CounterType.Id, handle => new CounterHandle(handle)),
        [typeof(GrowSetHandle)] = (GrowSetType.Id, handle => new GrowSetHandle(handle)),
        [typeof(LogHandle)] = (LogType.Id, handle => new LogHandle(handle)),
        [typeof(RecordHandle)] = (RecordType.Id, handle => new RecordHandle(handle)),
        [typeof(RegisterHandle)] = (RegisterType.Id, handle => new RegisterHandle(handle)),
        [typeof(SequenceHandle)] = (SequenceType.Id, handle => new SequenceHandle(handle)),
        [typeof(SetHandle)] = (NativeSetType.Id, handle => new SetHandle(handle)),
        [typeof(SpaceHandle)] = (SpaceType.Id, handle => new SpaceHandle(handle, null)),
        [typeof(TextHandle)] = (TextType.Id, handle => new TextHandle(handle)),
    };
}
