using Akka.Configuration;

namespace Hhs.Hosting;

/// <summary>The settings in which the relay of a group's app differs from reference.conf. The app's section <c>Hhs</c> overrides them.</summary>
internal static class GroupAppDefaults
{
    public static Config Hocon => ConfigurationFactory.ParseString("""
        hhs {
          relay.enabled = true
          relay.push.enabled = true

          # Anybody can open the site, and must not fill the relay.
          relay.members-only = true

          # Pages reach each other only through the relay, so it must serve all devices of a group at once.
          sync.peers-max = 256
        }
        """);
}
