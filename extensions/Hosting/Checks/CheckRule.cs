using System.Security.Claims;

namespace Hhs.Hosting;

/// <summary>The check that an app has registered for a collection or a family. It reports a misdeclared callback before the app serves anything.</summary>
internal sealed class CheckRule
{
    private readonly string _name;

    /// <summary>Validates the callback's signature.</summary>
    /// <param name="name">The name of the collection or family.</param>
    /// <param name="reader">Converts writes into the callback's argument.</param>
    /// <param name="check">The app's callback, or null to accept every write that the reader can convert.</param>
    /// <exception cref="ArgumentException">The callback has a wrong result type, or takes a change of another type.</exception>
    public CheckRule(string name, IChangeReader reader, Delegate? check)
    {
        (_name, Reader) = (name, reader);
        if (check is null) return;
        if (!AppCallback<string?>.HasResultType(check))
        {
            throw new ArgumentException($"the check of '{name}' returns {Describe(check.Method.ReturnType)}: "
                + "it has to return string or Task<string>, with the reason for a refusal, or null to accept the write", nameof(check));
        }
        if (Array.Find(check.Method.GetParameters(), parameter => IsOtherChange(parameter.ParameterType)) is { ParameterType: var other })
            throw new ArgumentException($"the check of '{name}' takes {Describe(other)}: it has to take {Describe(reader.ChangeType)}", nameof(check));
        Callback = new(check, typeof(ClaimsPrincipal), reader.ChangeType);
    }

    public IChangeReader Reader { get; }

    /// <summary>The app's callback. Its arguments are the user and the change.</summary>
    public AppCallback<string?>? Callback { get; }

    /// <summary>A check that takes the place of <see cref="Callback"/>, and gets all changes of an entry at once.</summary>
    public EntryCheck? EntryCheck { get; init; }

    /// <summary>A cheaper way than <see cref="EntryCheck"/> for the additions of a backlog, or null.</summary>
    public AdditionsCheck? AdditionsCheck { get; init; }

    /// <summary>Throws if the callback takes a service that the app has not registered.</summary>
    public void RequireServices(IServiceProvider services)
    {
        if (Callback?.FindUnboundParameter(services) is not { } parameter) return;
        throw new InvalidOperationException($"the check of '{_name}' takes '{Describe(parameter.ParameterType)} {parameter.Name}', "
            + $"which is not a registered service. A check can take {Describe(Reader.ChangeType)}, ClaimsPrincipal, CancellationToken and services");
    }

    private bool IsOtherChange(Type type) =>
        type != Reader.ChangeType && type.IsGenericType && type.GetGenericTypeDefinition() == Reader.ChangeType.GetGenericTypeDefinition();

    private static string Describe(Type type) =>
        type.IsGenericType ? $"{type.Name.Split('`')[0]}<{string.Join(", ", type.GenericTypeArguments.Select(Describe))}>" : type.Name;
}
