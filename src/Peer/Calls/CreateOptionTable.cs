namespace Hhs.Peer;

/// <summary>The options of a page's creating calls. JavaScript has no compiler that would find a misspelled or wrongly typed one.</summary>
internal static class CreateOptionTable
{
    /// <summary>The options that describe a new object. <see cref="CreatePayloads"/> applies each, warns of it, or refuses it.</summary>
    public static readonly IReadOnlyList<string> OfObject =
        ["capabilities", "forOriginals", "governedBy", "initial", "original", "private", "requires", "seed"];

    /// <summary>Warns of unknown options, and of flags that are not true or false. The other options are checked when they are read.</summary>
    /// <remarks>Released pages pass such options, so one is refused only if ignoring it would leave the object unprotected.</remarks>
    /// <param name="call">The call.</param>
    /// <param name="others">The options that the call takes besides <see cref="OfObject"/>.</param>
    public static void Check(CallArguments call, params IReadOnlyList<string> others)
    {
        string[] options = [.. OfObject.Concat(others).Order(StringComparer.Ordinal)];
        foreach (string unknown in call.Names.Except(options).Except(AddedByScript).Where(call.Has))
            Report(call, unknown, $"is not an option of this call, which has {string.Join(", ", options)}");
        foreach (string flag in Flags.Intersect(options).Where(flag => call.Has(flag) && call.Value(flag) is not Literal.Boolean))
            Report(call, flag, "is to be true or false");
    }

    private static void Report(CallArguments call, string option, string problem)
    {
        var error = CallArguments.InvalidArgument(Reject.Excerpt(option), problem);
        if (AsksForProtection(call, option)) throw error;
        call.Warnings.Add(error.Why.Detail);
    }

    private static bool AsksForProtection(CallArguments call, string option)
    {
        var value = call.Value(option);
        if (value is Literal.Boolean { Value: false } or Literal.Number { Value: 0 } or Literal.String { Value: "" or "false" }) return false;
        if (WordsForPrivate.Any(word => Resembles(option, word))) return !call.Flag("private");
        if (Resembles(option, "governedBy")) return !call.Has("governedBy");
        if (Resembles(option, "requires")) return value is Literal.Map && !call.Has("requires");
        return option == "rules" || (Resembles(option, "rules") && call.Text("type") == "space" && value is Literal.Map or Literal.String);
    }

    // Allows another case, and one letter that is added, missing, replaced or swapped with the next.
    private static bool Resembles(string given, string known)
    {
        ReadOnlySpan<char> left = given.ToUpperInvariant(), right = known.ToUpperInvariant();
        int same = left.CommonPrefixLength(right);
        left = left[same..];
        right = right[same..];
        while (!left.IsEmpty && !right.IsEmpty && left[^1] == right[^1])
        {
            left = left[..^1];
            right = right[..^1];
        }
        if (left.Length == 2 && right.Length == 2) return left[0] == right[1] && left[1] == right[0];
        return left.Length <= 1 && right.Length <= 1;
    }

    private static readonly string[] WordsForPrivate = ["encrypt", "encrypted", "isPrivate", "private"];
    private static readonly string[] Flags = ["create", "forOriginals", "local", "private", "withItems"];

    // The page's script removes these names from an app's options, in create-options.js.
    private static readonly string[] AddedByScript = ["id", "isMap", "isOfServer", "name", "path", "stamps", "step", "type"];
}
