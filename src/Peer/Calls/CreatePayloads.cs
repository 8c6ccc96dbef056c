using Hhs.Actors.Node;
using Hhs.Actors.Settings;
using Hhs.Model;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Model.Types.Authority;

namespace Hhs.Peer.Calls;

/// <summary>Parses a page's request for a new object: <c>{ type, seed, initial, governedBy, requires }</c>.</summary>
internal static class CreatePayloads
{
    /// <summary>Returns the payload of the first log entry (the create entry) for the new object that a call describes.</summary>
    public static Literal.Map Create(CallArguments call)
    {
        string name = call.Text("type");
        var types = call.Peer.Types.Descriptions;
        var type = types.FirstOrDefault(description => description.IsCalled(name))
            ?? throw CallArguments.InvalidArgument("type", $"is to be one of {string.Join(", ", types.Select(description => description.Name))}");
        // For a permissions object, the initial value can be given in the argument 'capabilities'.
        string initial = call.Has("capabilities") && type.ShortName != type.Name ? "capabilities" : "initial";
        var initialValue = call.Has(initial) ? ParseInitialValue(call, initial, type.Begins) : null;
        bool forOriginals = call.Flag("forOriginals") || call.Has("original");
        return type.Create(new(call.TextOrNull("seed")
            ?? SystemRandom.NewSeed(), initialValue, call.Peer.Identity.PublicKey, ParsePermissions(call), forOriginals));
    }

    /// <summary>
    /// Returns the validation rules for the release of the TypeScript implementation that the argument <c>original</c> names.
    /// Returns null if the argument is missing.
    /// </summary>
    public static RuleSet? ParseRuleSet(CallArguments call)
    {
        if (call.TextOrNull("original") is not { } version) return null;
        return OriginalVersion.TryFind(version, out var rules, out string error) ? rules : throw new HhsException(new(RejectCode.InvalidOperation, error));
    }

    private static Literal ParseInitialValue(CallArguments call, string name, string kind) => kind switch
    {
        "N" => call.Number(name),
        "VALUE..." => CallResults.List(call.List(name)),
        "TEXT..." => CallResults.Texts(call.Texts(name)),
        "FIELD=VALUE..." => call.Map(name),
        _ => call.Value(name),
    };

    // 'governedBy' is the id of a permissions object. 'requires' maps each operation to a permission, as in { add: 'write' }.
    private static AuthorityRules? ParsePermissions(CallArguments call)
    {
        if (!call.Has("governedBy"))
            return call.Has("requires") ? throw CallArguments.InvalidArgument("requires", "needs 'governedBy', or anybody could write") : null;
        var requires = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var (key, value) in call.Map("requires").Entries)
            requires.Add(key, value is Literal.String text ? text.Value : throw CallArguments.InvalidArgument("requires", "is to have only texts as values"));
        return new(call.Id("governedBy").ToString(), requires, [], RefAdvanceCreators: true);
    }
}
