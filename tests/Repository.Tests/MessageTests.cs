using System.Text.RegularExpressions;
using static Hhs.Repository.Tests.Rule;

namespace Hhs.Repository.Tests;

/// <summary>Rules for the messages that apps show to their users.</summary>
public sealed partial class MessageTests
{
    [Fact]
    [Refuses("src/Replicas/Bad.cs", "throw HhsException.Invalid(\"run 'hhs verify'\");")]
    [Refuses("src/Peer/Bad.cs", "why = \"give --peer with an address\";")]
    public void Error_messages_for_apps_mention_no_CLI_command_or_option()
    {
        string[] layers = ["src/Model", "src/Protocols", "src/Replicas", "src/Groups", "src/Loop", "src/Peer", "extensions/Login", "extensions/Hosting"];
        string[] onlyForOperators = ["src/Replicas/Handles/ObjectCopy.cs", "src/Replicas/Features/Transactions/SpaceText.cs"];
        var found = layers.SelectMany(Repository.Sources).Except(onlyForOperators).Some().SelectMany(file => Repository.Code(file)
            .Where(line => CommandOrOption().IsMatch(line.Text))
            .Select(line => $"{file}:{line.Number}: {line.Text.Trim()}"));
        NoneOf(found, "an app's user has no shell: put the sentence into Advice, and the command into CommandAdvice");
    }

    [GeneratedRegex("'hhs [a-z]|\"[^\"]* --[a-z]{3}")]
    private static partial Regex CommandOrOption();
}
