// The logo: a beetle seen from above, whose wings are the segments of a log.

export const icon = `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 32 32">
<style>path,circle{fill:#0b6e55}@media(prefers-color-scheme:dark){path,circle{fill:#57d0a8}}</style>
<circle cx="16" cy="6" r="3.6"/>
<path d="M15 11H8.4Q7 12.400 6.500 14.500H15zM17 11h6.600Q25 12.400 25.500 14.500H17z"/>
<path d="M15 16.500H6.200q-.3 2 .1 4H15zM17 16.500h8.800q.3 2-.1 4H17z"/>
<path d="M15 22.500H7Q9.300 28.500 15 30zM17 22.500h8Q22.700 28.500 17 30z"/>
</svg>`
