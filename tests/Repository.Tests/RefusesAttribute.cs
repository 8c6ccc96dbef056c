namespace Hhs.Repository.Tests;

/// <summary>Bad sample of a rule: the rule must fail when a file is changed in this way. <see cref="BadSampleTests"/> tries it, in memory.</summary>
/// <param name="file">The file's path from the root. It can be a new one.</param>
/// <param name="text">Added at the file's end, or put in the place of <see cref="Instead"/>.</param>
[AttributeUsage(AttributeTargets.Method, AllowMultiple = true)]
internal sealed class RefusesAttribute(string file, string text) : Attribute
{
    public string File => file;

    public string Text => text;

    /// <summary>The text of the file that is replaced, wherever it stands.</summary>
    public string? Instead { get; set; }

    /// <summary>How often the text is added.</summary>
    public int Times { get; set; } = 1;

    /// <summary>The argument, if the rule is a theory.</summary>
    public string? For { get; set; }

    public string Spoil(string before)
    {
        if (Instead is null) return before + string.Concat(Enumerable.Repeat(text, Times));
        Assert.True(before.Contains(Instead, StringComparison.Ordinal), $"{file} has no '{Instead}' any more: choose another bad sample");
        return before.Replace(Instead, text, StringComparison.Ordinal);
    }
}

/// <summary>Marks a test that reads no file of the repository, and has its bad samples in its own code.</summary>
[AttributeUsage(AttributeTargets.Method)]
internal sealed class OwnSamplesAttribute : Attribute;
